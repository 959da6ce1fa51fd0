#!/usr/bin/env bash
# suites: checked
# If the lock is granted just as guard starts the process that prints "waiting", that process must not stay behind. It
# would keep guard's pipes open, and with --grace it would keep the lock.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need strace
strace -o /dev/null true 2>/dev/null || skip "strace cannot trace here"
lokt_start
export LOKT_MOUNT=$M

# The second process of the trace prints the notice. Its line stays, so a slow machine cannot miss it.
notice_is_started() {
	[ "$(grep -c 'prctl(' "$T/trace")" -ge 2 ]
}

# Each process stalls in its first prctl(2), which ties it to its parent's life. strace ends with the last process.
hold holder x
ASAN_OPTIONS=detect_leaks=0 strace -f -o "$T/trace" -e trace=prctl -e inject=prctl:delay_enter=1s:when=1 "$LOKT" guard x -- touch ran &
tracer=$!
wait_until 10 notice_is_started || fail "no process is started for the notice"
let_go "${holder:?}"
wait_until 10 test -e ran || fail "the command does not run"
wait_until 10 gone $tracer || fail "a process of guard is left"
