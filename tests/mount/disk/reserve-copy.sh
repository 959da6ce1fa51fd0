#!/usr/bin/env bash
# suites: checked first
# Checks that when its disk is full, a cluster's host keeps the newest lines in its local copy of the audit log, without a
# gap.
LOKT_BACKEND=cluster
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need jq etcd
[ "$(id -u)" = 0 ] || skip "mounting a tmpfs needs root"
mount -t tmpfs -o size=256k,mode=700 lokt-test "$S" 2>/dev/null || skip "no tmpfs can be mounted here"
writes_fail() { # with this errno, or 0
	printf '%12d' "$1" 0 0 1<>"$T/fault"
}
with_library fault
writes_fail 0
lokt_start
# A thread writes the copy later. It has no reserve before its first lines, and the metrics follow its work.
: <"$L/first"
wait_until 10 eval 'stored_log | grep -q first' || fail "the copy has no first line"
for ((i = 0; i < 250; i++)); do
	((i % 10)) || cat /dev/zero >>"$S/ballast" 2>/dev/null
	: <"$L/job" || fail "grant $i"
done
: <"$L/last"
wait_until 10 happened '.event == "release" and .name == "last"' || fail "the copy misses the last line"
wait_until 10 grep '^lokt_log_dropped_bytes_total [1-9]' "$M/metrics" || fail "no history was given up"

# The copy falls behind by more than a reserve file holds, and must still catch up.
writes_fail 5
check "grants while the disk fails" "$CROWD" churn 1 150 "$L"
writes_fail 0
: <"$L/recovered"
wait_until 10 eval 'stored_log | grep -q recovered' || fail "the copy on the disk does not catch up"
cat "$M/audit.jsonl" >"$T/log"
verify_chain "$T/log" '*'
lokt_stop
