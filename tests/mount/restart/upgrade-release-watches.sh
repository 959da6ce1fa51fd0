#!/usr/bin/env bash
# suites: upgrade
# A cluster with one host of 0.14.0 records jobs as that release does. Once that host is upgraded, it takes version 7 of
# the rules, and raises max_jobs unless a host has chosen a value.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
LOKT_RELEASE=0.14.0
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1

# in_force RULES MAX_JOBS
in_force() {
	wait_until 10 shows ".log.settings | .rules == $1 and .max_jobs == \"$2\"" ||
		fail "the settings are $(jq -c .log.settings "$M/status.json")"
}

# A failure of the watched job w1, and then another command under its lock.
backup_and_restore() {
	code 1 guard --mount "$M" w1 -q --overdue-after 1h -- false
	code 0 guard --mount "$M" w1 -q -- true
	settled
}

# mixed_start CLUSTER OLD NEW [OPTIONS]: begins a cluster with a host of the release that has the options, and adds one of this build.
mixed_start() {
	LOKTFS=$OLD/loktfs host_start "$2" "cluster=$1,session_ttl=1m${4:+,$4}"
	LOKTFS=$NEW/loktfs host_start "$3" "cluster=$1,session_ttl=1m"
}

etcd_start 1 --unsafe-no-fsync
mixed_start default a b
in_force 6 256/1024
watches_set 257
backup_and_restore
code 0 jobs --mount "$M" --trouble
refute "the 257th job has a record" test -e "$M/jobs/w257"
catch_up a
same "the jobs of both hosts" "$(records)" "$(on a && records)"

on a && upgrade
in_force "$RULES" 4096/16384
on b && in_force "$RULES" 4096/16384
watches_set 257
same "the 257th watch" 3600000 "$(record w257 .watch.overdue_ms)"
backup_and_restore
code 2 jobs --mount "$M" --trouble
catch_up a
same "the jobs of both hosts" "$(records)" "$(on a && records)"
wait_until 5 logs_agree a b || fail "the logs differ: $(diff a/audit.jsonl b/audit.jsonl)"
code 0 audit verify --mount "$M"

# An upgrade keeps a value that an admin has chosen.
mixed_start kept e f max_jobs=300
in_force 6 300/1200
on e && upgrade
in_force "$RULES" 300/1200

# The rules also rise when the last old host leaves.
mixed_start chosen c d max_jobs=2
in_force 6 2/8
at c && lokt_stop
on d && in_force "$RULES" 2/8
watches_set 3
code 3 jobs --mount "$M" --trouble
told "w3 (root) asked for a watch"
