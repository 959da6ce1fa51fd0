#!/usr/bin/env bash
# suites: checked
# The server crashes between granting a named slot and guard's first read of the hold. The next server cannot tell that the
# hold has a slot until it has loaded the state, and guard waits for that.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/named-lib.sh" || exit 1
need strace
strace -o /dev/null true || skip "no ptrace here"

etcd_start 1 --unsafe-no-fsync
host_start a session_ttl=10m
named_pool board usb0
# guard's first read of the hold is interrupted, and guard stops before it reads again.
ASAN_OPTIONS=detect_leaks=0 strace -o trace -P "$L/board" -e trace=pread64 -e inject=pread64:error=EINTR:signal=STOP:when=1 \
	"$LOKT" guard board -- sh -c 'echo "slot $LOKT_SLOT"' >said 2>errors &
job=$!
wait_until 10 grep -q 'stopped by SIGSTOP' trace || fail "guard does not read its hold: $(cat trace errors)"
guard=$(status board .holder.pid)
etcd_pause 0
lokt_die
kill -CONT "$guard"
wait_until 10 grep -q '^pread64.* = [0-9]' trace || fail "guard does not read again: $(<trace)"
etcd_resume 0
finished $job
same "the job's slot" "slot usb0" "$(<said)"
