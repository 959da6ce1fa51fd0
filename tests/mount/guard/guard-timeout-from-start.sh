#!/usr/bin/env bash
# suites: checked
# A timeout counts from the start of the wait, through a pause of the waiter or a restart of the daemon.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

lokt_start timeout=5s
export LOKT_MOUNT=$M

# waiter COMMAND NAME ARGUMENT…: starts a lokt that waits for the lock NAME.
waiter() {
	code 0 lock "$2" 1h --owner other
	"$LOKT" "$@" >/dev/null 2>"$2.err" &
	guards[$2]=$!
	wait_until 5 lib_waits $! "$2" || fail "$2 does not wait: $(<"$2.err")"
}

paused() {
	waiter "$@"
	kill -STOP "${guards[$2]}"
}

# gives_up NAME: that waiter times out, and its last request has not had the whole timeout.
gives_up() {
	returns "$1" 2
	wait_until 5 happened ".name == \"$1\" and .reason == \"timeout\"" || fail "the timeout of $1 is not logged"
	check "$1 has not waited anew" happened ".name == \"$1\" and .reason == \"timeout\" and .waited_ms < 5000"
}

paused guard job -w 5 -- true
paused lock lease 1h -w 5
paused guard default -- true
for name in job lease default; do
	wait_until 5 happened ".name == \"$name\" and .reason == \"cancelled\"" || fail "$name keeps its place"
	kill -CONT "${guards[$name]}"
done
for name in job lease default; do
	gives_up $name
done

waiter guard restarted -- true
lokt_stop
lokt_start timeout=5s
gives_up restarted
