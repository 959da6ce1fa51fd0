#!/usr/bin/env bash
# suites: checked
# An export carries pools with named slots, with the freezes and leases of the slots.
# shellcheck disable=SC2154 # hold sets its variable
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/move-lib.sh" || exit 1

pools() {
	picture
	ls "$M/declared"
	status board '.slot_states[] | del(.freeze)' -c
}

single old
code 0 declare board --slots named --everyone
for slot in a b c d e f; do
	code 0 declare board.$slot --everyone
done
code 0 declare board.ports --slots 2 --everyone
code 0 freeze board.a 1h --reason smoke
code 0 lock board+deploy 1h --take 2 --owner big
code 0 lock board.d 1h --owner ci
code 0 lock board.e 1h --owner ci
code 0 lock board.ports 1h
code 0 declare board.e --remove
wanted=$(pools)
"$LOKT" export >saved || fail "cannot export"
same "the version" 4 "$(jq .version saved)"

single new
hold holder board.other
code 1 import saved
told "the declaration board: it would change a pool with named slots"
same "a refused import" "" "$(ls "$M/declared")"
let_go "$holder"
for turn in first second; do
	code 0 import saved
	same "after the $turn import" "$wanted" "$(pools)"
done
same "the free slot" f "$("$LOKT" guard board --try --mount "$M" -- printenv LOKT_SLOT)"

jq 'del(.sha256, .declarations) | .leases = [.leases[0] | .names = ["board"] | .owner = "whole"]' saved >edited
code 2 import edited
told "board is a pool with named slots, and the lease has none of them"

# Without such a pool, the export has a version that the last release reads.
single plain
code 0 declare board.a --everyone
same "the version without a pool" 3 "$("$LOKT" export --mount "$M" | jq .version)"
