#!/usr/bin/env bash
# suites: checked
# A watched script's failure is recorded even if it exits while a new server is still loading the cluster's state.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

etcd_start 1 --unsafe-no-fsync
host_start a session_ttl=5m
at a
mkfifo go
( read -r <go; exit 3 ) 9>"$L/backup@overdue=1h" &
job=$!
wait_until 10 state_is backup held || fail "the job does not begin"
etcd_pause 0
lokt_die
echo >go
wait $job
etcd_resume 0
wait_until 30 grep -qE '^backup +failed +yes .* exit 3$' "$M/jobs.txt" || fail "the failure is lost: $(<"$M/jobs.txt")"
