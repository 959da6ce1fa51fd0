#!/usr/bin/env bash
# suites: checked first
# guard does not disturb the script or makefile that calls it: Ctrl-C, a closed pipe for its messages, and make's jobserver.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M

# ---- Ctrl-C ends the script; SIGINT to one process does not ----

for to in group guard command; do
	setsid env --default-signal=INT bash -c '"$LOKT" guard $0 -- ./work $0; echo $? >$0.after' $to &
	script=$!
	works $to
	case $to in
	group) kill -INT -- -$script ;;
	guard) kill -INT "$(status guard .holder.pid)" ;;
	command) kill -INT "$(<command.pid)" ;;
	esac
	wait $script
done
refute "the script continues after Ctrl-C" test -e group.after
same "the exit codes" "130 130" "$(<guard.after) $(<command.after)"

# ---- nobody reads guard's messages ----

mkfifo pipe
"$LOKT" guard unread --on-lost warn -- sh -c 'exec 2>/dev/null; ./work unread; (yes; echo $? >piped) | head -n 1; exit 7' 2>pipe >/dev/null &
guards[unread]=$!
: <pipe >unread.err
works unread
code 0 unlock unread --force
kill -KILL "$(<unread.pid)"
returns unread 7
same "the command's own SIGPIPE" 141 "$(<piped)"

# ---- make's jobserver ----

# numbers: prints LOKT_FD of two nested guards.
numbers() {
	"$LOKT" guard a -- sh -c 'echo $LOKT_FD; exec "$@"' - "$LOKT" guard b -- sh -c 'echo renew >&$LOKT_FD && echo $LOKT_FD' \
		3>&- 4>&- 5>&- 6>&- | paste -s
}
same "the descriptors" $'3\t4' "$(numbers)"
same "beside a jobserver" $'5\t6' "$(MAKEFLAGS=' -j2 --jobserver-auth=3,4' numbers)"
same "beside one elsewhere" $'3\t4' "$(MAKEFLAGS='-j --jobserver-fds=13,14' numbers)"
