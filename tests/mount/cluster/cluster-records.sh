#!/usr/bin/env bash
# suites: checked
# Checks that all hosts have the same job records, and that a host which cannot know the current records never reports an
# empty list.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1

# agree HOST…: each has the records of a.
agree() {
	local host
	catch_up a "$@"
	for host; do
		same "the records of $host" "$(M=$T/a records)" "$(M=$T/$host records)"
	done
}

stored() {
	etcd_ctl get --print-value-only lokt/@checkpoints/test | grep -q " $(printf %016x "$1") "
}

# checkpoint: writes until the cluster has stored a new checkpoint. Sets `written` to the KiB that this took.
checkpoint() {
	local first last
	first=$(jq .cluster.checkpoint "$M/status.json") last=$first written=0
	while [ "$last" = "$first" ]; do
		check "a write" dd if=/dev/zero of="$M/files/ballast" bs=64k count=4 conv=notrunc status=none
		written=$((written + 256))
		last=$(jq .cluster.checkpoint "$M/status.json")
	done
	wait_until 10 stored "$last" || fail "the checkpoint $last is not stored"
}

is_cut_off() {
	! serving "$1"
}

etcd_start 1 --unsafe-no-fsync
host_start a session_ttl=2m
run backup@overdue=1h "exit 0"
run retired "exit 0"
host_start b session_ttl=2m
run backup@overdue=1h "exit 2"
on a
run fresh "exit 0"
on b
same "jobs/ has another host's new job at once" "s a" "$(record fresh '.runs, .last.host')"
rm b/jobs/retired
on a
same "and its listing lacks a forgotten one" "backup, fresh" "$(remembered)"
same "runs on two hosts" "sf b true" "$(record backup '.runs, .last.host, .trouble')"
agree b

# The record names a host that has left, and a new host has it from a checkpoint.
at b
lokt_stop
on a
checkpoint
host_start c session_ttl=3s
agree c
same "the host of the last run" b "$(record backup .last.host)"

# A checkpoint has all records, so they put it off. Without them one is due after 1 MiB.
on a
for ((i = 0; i < 31; i++)); do
	: <"$L/$(printf "many$i-%d+" {1..7})many$i@overdue=1h" || fail "no watches"
done
checkpoint
checkpoint
[ $written -gt 1536 ] || fail "with 250 records a checkpoint follows $written KiB"
rm a/jobs/many*
catch_up c
on c

# ---- without etcd ----

hold holder lost
etcd_pause 0
wait_until 10 is_cut_off c || fail "c still serves"
expect 'open EIO' open:rd:c/jobs/unknown
refute "a listing on a host that is cut off" ls c/jobs
expect 'unlink EIO' unlink:c/jobs/backup
same "jobs.json has what the host knew" "backup fresh" "$(jq -r '[.jobs[].name] | join(" ")' c/jobs.json)"
lokt_die
same "a server that loads" '[null,"loading"]' "$(jq -c '[.jobs, .unknown]' c/jobs.json)"
refute "it has gauges of jobs" grep ^lokt_job_ c/metrics
etcd_resume 0
wait_until 15 test -e a/jobs/lost || fail "a hold that went with its session is no run"
wait_until 15 serving c || fail "c does not serve again"
agree c
same "that run has failed" "f gone c" "$(record lost '.runs, .last.reason, .last.host')"
die KILL "$holder"
