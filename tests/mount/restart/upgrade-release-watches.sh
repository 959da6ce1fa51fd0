#!/usr/bin/env bash
# suites: upgrade
# A cluster that 0.12.0 has left keeps its jobs under this build. It takes the new rules, and raises max_jobs unless a host has
# chosen a value.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
LOKT_RELEASE=0.12.0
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

# old_start NAME [OPTIONS]: begins a cluster of that name, with one host of the release.
old_start() {
	LOKTFS=$OLD/loktfs host_start "$1" "cluster=$1${2:+,$2}"
}

# new_start NAME: unmounts that host, and mounts it with this build, without the options.
new_start() {
	at "$1" && lokt_stop
	LOKTFS=$NEW/loktfs host_start "$1" "cluster=$1"
}

etcd_start 1 --unsafe-no-fsync
old_start a
in_force 6 256/1024
watches_set 257
LOKT=$OLD/lokt backup_and_restore
refute "the 257th job has a record" test -e "$M/jobs/w257"
runs=$(record w1 .runs)

new_start a
in_force "$RULES" 4096/16384
same "the runs from before" "$runs" "$(record w1 .runs)"
code 0 jobs --mount "$M" --trouble
watches_set 257
same "the 257th watch" 3600000 "$(record w257 .watch.overdue_ms)"
backup_and_restore
code 2 jobs --mount "$M" --trouble
code 0 audit verify --mount "$M"

old_start chosen max_jobs=2
in_force 6 2/8
new_start chosen
in_force "$RULES" 2/8
watches_set 3
code 3 jobs --mount "$M" --trouble
told "w3 (root) asked for a watch"
