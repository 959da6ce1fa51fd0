#!/usr/bin/env bash
# suites: upgrade
# The newest release with an older format refuses this build's log, changes nothing, and does not take it for damage. That holds
# for a log that this build has begun, and for one that it has continued.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
LOKT_RELEASE=0.15.0
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1
export LOKT_MOUNT=$M

format() { head -qn 1 "$S"/log.*.jsonl | jq -s 'last.format'; }
stored() { (cd "$S" && find . -type f -exec sha256sum {} + | sort); }

# start_with DIRECTORY
start_with() { LOKTFS=$1/loktfs lokt_start; }

# release_refuses: adds what only this build can store, and offers the mount and then its state to the release.
release_refuses() {
	local before jobs
	(($(format) > old_format)) || fail "the log still has the format of the release"
	code 1 guard backup -q --overdue-after 1h -- false
	code 0 guard backup -q -- true
	code 0 lock kept 1h
	code 2 jobs --trouble backup
	jobs=$(records)
	refute "the release takes the mount back" "$OLD/loktfs" --upgrade "$M"
	check "this build still serves" served_by "$NEW"
	lokt_stop
	before=$(stored)
	LOKT=$OLD/loktfs code 1 -o "state=$S" "$M"
	told "it has format $(format), and loktfs $RELEASE reads formats up to $old_format"
	refute "the release finds damage" grep -i damage "$T/said"
	same "the state directory" "$before" "$(stored)"
	start_with "$NEW"
	same "the jobs" "$jobs" "$(records)"
	code 0 unlock kept
	code 0 audit verify
	lokt_stop
	rm -r "$S"
}

start_with "$OLD"
old_format=$(format)
watches_set 256
lokt_stop
start_with "$NEW"
release_refuses

start_with "$NEW"
release_refuses
