#!/usr/bin/env bash
# suites: checked first
# A command without --overdue-after or --every only uses the lock of a job that its user watches, and is no run of that job.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/move-lib.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1

# backup_is DESCRIPTION WANTED: its runs, and whether it is in trouble.
backup_is() {
	settled
	same "$1" "$2" "$(record backup '.runs, .trouble')"
}

single old
"$LOKT" guard backup --try --overdue-after 1561m -- sh -c 'echo no space; exit 3' >>backup.log 2>&1

# ---- other commands neither end the failure nor replace its last lines ----
code 0 guard backup -- true
code 0 lock backup 1h
code 0 unlock backup --exit 0
"$LOKT" guard backup -- sh -c 'echo no such file; exit 4' >>backup.log 2>&1
backup_is "after other commands" "f true"
check "only the job's failure is counted" grep -qx 'lokt_jobs_failed_total 1' "$M/metrics"
code 0 why backup
told "| no space"
told "is no run of the watched job"

# ---- the advice of why repeats the job, and leaves its watch as it was ----
advice=$(sed -nE 's/^ +(.*lokt guard .* -- )COMMAND +repeats the job.*/\1/p' "$T/said")
check "why offers a repeat" test -n "$advice"
check "the repeat runs" env PATH="$LOKT_BUILD:$PATH" sh -ec "$advice true"
backup_is "after the repeat" "fs false"
same "the watch" 93660000 "$(record backup .watch.overdue_ms)"
code 0 why backup
refute "a job that is well needs no repeat" grep -q repeats "$T/said"

# ---- a lease stays what it was through a restart and a move ----
code 0 lock backup 1h --shared --owner restore
code 0 lock backup 1h --shared --owner nightly --overdue-after 1561m
lokt_stop
lokt_start
"$LOKT" export >saved || fail "cannot export"
code 0 unlock backup --owner nightly --exit 3
code 0 unlock backup --owner restore --exit 0
backup_is "after a restart" "fsf true"
single new
jq 'del(.sha256) | .leases[0].no_run_of = "a b"' saved >edited
code 1 import edited
told ".leases[0].no_run_of is missing or invalid"
code 0 import saved
code 0 unlock backup --owner nightly --exit 3
code 0 unlock backup --owner restore --exit 0
backup_is "after a move" "f true"
