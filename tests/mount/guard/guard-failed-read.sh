#!/usr/bin/env bash
# suites: checked
# guard does not take a failed read for an answer. A daemon that dies again right after its restart makes such reads fail.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
need strace
strace -o /dev/null true || skip "no ptrace here"

has_waiter() { [ "$(status x '.waiters | length')" = 1 ]; }
has_tried() { [ "$(grep -c INJECTED trace)" -ge 10 ] || lib_dead "$job"; }

# survives CALL END START: a waiter runs its job although the command END kills the daemon, and CALL on the log and on the
# mount's status fails for a while after the command START.
survives() {
	code 0 lock x 1h --owner other
	"$LOKT" guard x --quiet -- touch ran 2>errors &
	job=$!
	wait_until 10 has_waiter || fail "guard does not wait: $(<errors)"
	$2
	rm -f traced
	strace -p $job -o trace -P "$M/audit.jsonl" -P "$M/status.json" -P "$M/status/@mount.json" \
		-e "trace=$1" -e "inject=$1:error=ECONNABORTED" 2>traced &
	local tracer=$!
	wait_until 10 grep -qs 'attach' traced && grep -q attached traced || skip "strace cannot attach: $(<traced)"
	$3
	wait_until 30 has_tried || fail "guard does not look for the daemon: $(<trace)"
	kill $tracer 2>/dev/null
	wait $tracer
	code 0 unlock x --owner other
	wait $job || fail "guard gives up after a failed $1: $(<errors)"
	check "the job ran" rm ran
}

lokt_start
export LOKT_MOUNT=$M
survives openat lokt_kill lokt_start
survives read lokt_kill lokt_start

# ---- it does not queue behind the hold that it should run under ----
blind=(env ASAN_OPTIONS=detect_leaks=0 strace -o trace -P "$M/status/x.json" -e trace=openat -e inject=openat:error=ENFILE)
code 1 guard x -- "${blind[@]}" "$LOKT" guard x --reenter --timeout 1s -- true
told "cannot check who holds it"
check "--reenter without an ancestor's hold" "${blind[@]}" "$LOKT" guard x --reenter -- true
code 0 lock x 1h --owner mine
"${blind[@]}" "$LOKT" guard x --under-lease --owner mine --timeout 1s -- true 2>said
same "the exit code under a lease" 1 $?
told "cannot check who holds it"
lokt_stop

# ---- in a cluster ----
etcd_start 1 --unsafe-no-fsync
host_start a
survives openat "host_crash a" "host_start a"
