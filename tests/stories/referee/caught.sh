#!/usr/bin/env bash
# Checks that the board's random test (./run) detects bugs. On a release with known faults, each event listed below must make it
# find a wrong verdict on the board, while ordinary events alone must not.
set -u
here=$(dirname "$0")
[ "$(id -u)" = 0 ] || { echo "SKIP: the referee needs root" && exit 77; }
old=$("$here/../../promises/build-release.sh" 0.5.0) || { code=$? && echo "$old" && exit $code; }

# expect CODE TEXT EVENT… [FLAG…]: with these events the referee exits with CODE, and its summary has the text.
expect() {
	local said code
	said=$("$here/run" --programs "$old" --verdicts 300 --only "${@:3}" 2>&1)
	code=$?
	[ $code != 77 ] || { echo "$said" && exit 77; }
	[[ $code = "$1" && $said = *$2*" verdicts, "* ]] || { printf 'FAIL: no "%s" with: %s\n%s\n' "$2" "${*:3}" "$said" && exit 1; }
}

expect 0 "events: "
for event in agent container kill future read_only move stop; do
	expect 1 "false ok after $event" $event
done
expect 1 "false ok after agent_end" agent agent_end --verdicts 900
expect 1 "false ok after visit" visit --verdicts 900
expect 1 "false ok after retime" retime hang
expect 1 "false ok after declare" declare --verdicts 600
expect 1 "false ok after freeze_all" freeze_all
expect 1 "false alarm after thaw_all" freeze_all
