#!/usr/bin/env bash
# suites: checked
# Checks the guide's two ways to change the order in which jobs get a lock: an outer guard, and a fair name.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

others_ready
cp "$LOKT" "$T/bin/lokt"
lokt_start allow_other
export LOKT_MOUNT=$M PATH=$T/bin:$PATH
for job in batch hotfix; do
	printf '#!/bin/sh\nid -u >>ran\n' | install /dev/stdin $job.sh
done

waiters_are() {
	[ "$(jq .totals.waiters "$M/status.json")" = "$1" ]
}

# order USER:JOB…: starts the guide's line of each job while build is held. Prints the users in the order of their runs.
order() {
	local start count=0
	install -m 666 /dev/null ran
	hold holder build
	for start; do
		start_as "${start%:*}" sh -c "$(grep "^lokt guard.*build -- ./${start#*:}.sh" "$lib_tree/tools/docs/README.md")" >>said 2>&1
		wait_until 5 waiters_are $((++count)) || fail "$start does not wait: $(<said)"
	done
	let_go "$holder"
	wait
	xargs <ran
}

same "an urgent job" "$ada $bob $ada $ada" "$(order "$ada":batch{,,} "$bob":hotfix)"
code 0 declare build --everyone --fair
same "turns" "$ada $bob $ada $ada" "$(order "$ada":hotfix{,,} "$bob":hotfix)"
