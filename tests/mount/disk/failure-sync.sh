#!/usr/bin/env bash
# suites: checked first
# Checks that the server syncs its log after a watched job fails, although no request waits for that sync. The test
# detects the sync by making it fail.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1

with_library fault
printf '%12d' 0 0 >"$T/fault"
lokt_start
run backup@overdue=1h 'exit 0'

printf '%12d' 0 5 >"$T/fault"
echo exit 3 >"$L/backup@overdue=1h" || fail "the job does not run"
wait_until 10 grep -qx 'lokt_log_writable 0' "$M/metrics" || fail "the failure is not synced"
for name in x 'x*'; do
	"$LOKT" why "$name" --mount "$M" >"$T/said" 2>&1
	told "no job can start: the mount cannot write its log"
done
printf '%12d' 0 0 >"$T/fault"
wait_until 10 grep -qx 'lokt_log_writable 1' "$M/metrics" || fail "the log does not recover"
same "the record" true "$(record backup .trouble)"
