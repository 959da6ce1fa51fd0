#!/usr/bin/env bash
# lokt guard does no harm in a script, a makefile or a container, or on a kernel that does not list children.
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

# ---- the whole job is found, without CONFIG_PROC_CHILDREN and while it forks ----

lib_as=(env LD_PRELOAD="$LOKT_BUILD/lokt-childless.so" ASAN_OPTIONS="${ASAN_OPTIONS-}:verify_asan_link_order=0")
guard unlisted -- ./wrap setsid ./work unlisted
lib_as=()
code 0 unlock unlisted --force
returns unlisted 137
check "the job has ended" dead unlisted

# Each process of this job starts the next and exits. They share the referee's flock, and have no descriptor of the lock.
for _ in {1..10}; do
	rm -f runaway.pid
	guard runaway -o -- flock referee perl -e 'open(F, ">runaway.pid"); close(F); sleep(100) if fork;
		for (1 .. 100000) { exit if fork }'
	kill -KILL "$(pgrep -P "${guards[runaway]}" -x lokt-warden)"
	code 0 guard runaway -w 60 -- flock -n referee true
	returns runaway 137
done

# ---- as the first process of a container ----

unshare -pf --mount-proc true 2>/dev/null || exit 0
hold holder first
for command in "guard first -- touch began" "lock first 1h --wait"; do
	# shellcheck disable=SC2086 # words
	unshare -pf --kill-child "$LOKT" $command 2>/dev/null &
	wait_until 5 grep -q '"position":1' "$M/status/first.json" || fail "$command does not wait"
	kill -TERM "$(pgrep -P $!)"
	wait $!
	same "$command after SIGTERM" 143 $?
done
let_go "${holder:?}"
check "nothing is granted afterwards" state_is first free

unshare -pf --mount-proc --kill-child "$LOKT" guard init -- sleep 100 &
wait_until 5 state_is init held || fail "the first process gets no lock"
init=$(pgrep -P $!)
nsenter -t "$init" -p sh -c 'sleep 100 &'
wait_until 5 pgrep -P "$init" -x sleep || fail "guard inherits no orphan"
orphan=$(pgrep -P "$init" -x sleep)
kill "$orphan"
wait_until 5 gone "$orphan" || fail "the orphan stays a zombie"
kill "$init"
wait $!
same "the exit code" 143 $?
