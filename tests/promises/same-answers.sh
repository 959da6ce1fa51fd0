#!/usr/bin/env bash
# Runs answers/lines.txt with the last release and with this build, and compares what a script would see.
#
#	same-answers.sh single|cluster
#
# LOKT_RELEASE names another release, and LOKT_LATER a release that takes the place of this build.
. "$(dirname "$0")/samples/lib.sh" || exit 1
prepare "$1"
need jq
[ -f /etc/machine-id ] || skip "there is no /etc/machine-id to replace"
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1
[ -z "${LOKT_LATER-}" ] || NEW=$("$lib_tree/tests/promises/build-release.sh" "$LOKT_LATER") || fail "cannot build $LOKT_LATER"

pids=()
for side in OLD NEW; do
	mkdir $side
	(cd $side && PATH=${!side}:$PATH in_box python3 -B -m answers.ask "$1" /run/scratch/answers.json) &
	pids+=($!)
done
for pid in "${pids[@]}"; do
	wait "$pid" || exit
done
python3 -B -m answers.differences "$1" {OLD,NEW}/answers.json || fail "this build answers otherwise than $RELEASE"
