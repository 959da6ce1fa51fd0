#!/usr/bin/env bash
# Tests the board with daemons of earlier releases. Those before 0.5.0 keep no job records, so --overdue-after and
# --reason only warn, and lokt jobs --trouble gives no verdict. Later releases share the records with this build, and keep
# them in an upgrade.
. "$(dirname "$0")/../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1

# without_jobs REASON: on $M.
without_jobs() {
	code 7 guard backup -q --overdue-after 1h --reason nightly -- sh -c 'exit 7'
	told "backup: --overdue-after has no effect: $1"
	told "backup: --reason has no effect: $1"
	code 0 lock backup 1h --overdue-after 1h --reason nightly
	told "--overdue-after has no effect: $1"
	told "--reason has no effect: $1"
	code 2 guard backup -n --overdue-after 1h -- true
	code 0 unlock backup
	code 3 jobs --trouble
	told "the mount knows no jobs: $1"
	code 1 jobs --forget backup
	told "the mount knows no jobs: $1"
	code 3 last other
	code 0 why backup
	told "backup is free"
	code 0 top
}

jobs_are_refused() {
	without_jobs "the daemon of this mount is too old; upgrade it with: "

	LOKTFS=$NEW/loktfs host_start late session_ttl=1m
	says_awaited "host early" "$LOKT" jobs
	without_jobs "host early runs an older loktfs"
}

# runs_are RUNS CODE: on both hosts the job has these runs, and the lokt of each version gives this verdict.
runs_are() {
	local host version
	catch_up early late
	for host in early late; do
		says_awaited "\"$1\"" jq '.jobs[].runs' "$T/$host/jobs/backup"
		for version in "$OLD" "$NEW"; do
			LOKT=$version/lokt code "$2" jobs --trouble --mount "$T/$host"
		done
	done
}

# acks_are_refused: on each host. A job with leftovers is recorded at the end of its hold, without a warning.
acks_are_refused() {
	local host
	for host in early late; do
		code 1 jobs --ack backup --mount "$T/$host"
		told "cannot use --ack: host early runs an older loktfs"
		code 1 jobs --forget backup --user 0 --mount "$T/$host"
		told "cannot use --user: host early runs an older loktfs"
		code 7 guard "left-$host" --mount "$T/$host" -- sh -c 'sleep 0.2 & exit 7'
		same "warnings about leftovers" "" "$(<"$T/said")"
		says_awaited "left-$host: failed" "$LOKT" last "left-$host" --mount "$T/$host"
	done
}

jobs_are_shared() {
	code 7 guard backup -q --overdue-after 1h --reason nightly -- sh -c 'exit 7'
	same "warnings on the release" "" "$(<"$T/said")"

	LOKTFS=$NEW/loktfs host_start late session_ttl=1m
	runs_are f 2
	if release_is_before 0.6.0; then acks_are_refused; fi
	code 0 guard backup -- true
	runs_are fs 0
	if release_is_before 0.6.0; then
		echo outcome exit 3 >"$L/other" && fail "an early outcome is accepted"
		echo ack >"$M/jobs/backup" && fail "an ack is accepted"
		check "why names the older host" grep -q "host early" "$M/why"
	fi

	on early
	upgrade
	code 7 guard backup -q -- sh -c 'exit 7'
	runs_are fsf 2
	rules_awaited
	echo ack >"$M/jobs/backup" || fail "an ack after the upgrade is refused"
	runs_are fsf 0
}

etcd_start 1 --unsafe-no-fsync
host_start early session_ttl=1m
if release_is_before 0.5.0; then jobs_are_refused; else jobs_are_shared; fi
