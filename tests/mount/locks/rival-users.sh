#!/usr/bin/env bash
# suites: checked first
# Nobody ends another user's lease with rm, or another user's freeze by holding its lock.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

others_ready
lokt_start allow_other

# ---- the rm of root, and of a declaration's owner ----
: >"$M/declared/team" && chmod 666 "$M/declared/team" && chown "$bob" "$M/declared/team" || exit 1
for name in db team; do
	check "ada's lease" as "$ada" sh -c "echo 10m >'$M/leases/$name@owner=ci'"
	for spec in "$name" "$name@owner=ci"; do
		expect 'unlink EPERM' "unlink:$M/leases/$spec"
		refute "the rm of bob" as "$bob" rm "$M/leases/$spec"
	done
	check "$name is still held" state_is "$name" held
done
expect 'unlink EPERM' "unlink:$M/leases/db"
advice=$(grep -o 'rm locks/.*' "$M/why") || fail "why says: $(<"$M/why")"
check "the advice" sh -c "cd '$M' && $advice"
check "the break by the declaration's owner" as "$bob" rm "$L/team@token=$(status team .holder.token)"
same "the leases" "" "$(ls "$M/leases")"

# ---- a holder and the freeze of root ----
holder=
hold_as "$ada" holder x
check "a holder's own freeze" as "$ada" sh -c "echo 1m >'$M/freezes/x' && echo 2m >'$M/freezes/x' && rm '$M/freezes/x'"
echo 1h >"$M/freezes/x"
refute "a holder lifts root's freeze" as "$ada" rm "$M/freezes/x"
refute "a holder replaces root's freeze" as "$ada" sh -c "echo 2h >'$M/freezes/x'"
same "root's freeze" '[0,3600000]' "$(status x '.freeze | [.uid, .ttl_ms]' -c)"
same "a holder's right" none "$(as "$ada" cat "$M/status/x.json" | jq -r '.all_freezes[0].may')"
check "a holder's freeze beside it" as "$ada" sh -c "echo 2h >'$M/freezes/x@label=mine'"
let_go "$holder"

# ---- root, and a freeze of ada ----
export LOKT_MOUNT=$M
PATH=${LOKT%/*}:$PATH
: >"$M/declared/own" && chown "$ada" "$M/declared/own" || exit 1

# frozen_by_ada [SUFFIX]: ada freezes the lock `own`.
frozen_by_ada() {
	check "ada's freeze" as "$ada" sh -c "echo 10d >'$M/freezes/own$1'"
}

# lifts PATTERN FILE: the file has advice that matches, and it lifts the freeze.
lifts() {
	local advice
	advice=$(grep -o "$1" "$2") || fail "no advice in: $(<"$2")"
	check "$advice" sh -c "cd '$M' && $advice"
	refute "the freeze after $advice" test -e "$M/freezes/own"
	frozen_by_ada ''
}

frozen_by_ada ''
code 4 unfreeze own
lifts 'lokt unfreeze .*' said
code 2 why own
lifts 'lokt unfreeze own[ a-z-]*force' said
code 3 unfreeze own --label other
lifts 'lokt unfreeze .*' said
expect 'unlink EPERM' "unlink:$M/freezes/own"
lifts 'rm freezes/.*' "$M/why"
expect 'unlink ENOENT' "unlink:$M/freezes/own@uid=$bob"
expect 'open ENOENT' "open:wr+creat:$M/freezes/other@uid=0"
expect_as "$bob" 'unlink EPERM' "unlink:$M/freezes/own@uid=$ada"
check "the same account needs no flag" as "$ada" rm "$M/freezes/own"
frozen_by_ada @label=mine
code 0 unfreeze own --label mine

# ---- a path, whose own name may end like a user ----
check "ada's freeze of a path" as "$ada" flock "$M/run/file" sh -c "echo 1h >'$M/freezes/run%2Ffile'"
expect 'unlink EPERM' "unlink:$M/freezes/run%2Ffile"
advice=$(grep -o 'rm .*' "$M/why") || fail "why says: $(<"$M/why")"
check "$advice" sh -c "cd '$M' && $advice"
code 0 freeze run/file@uid=5 1h
code 0 unfreeze run/file@uid=5
same "the freezes" "x x@label=mine" "$(cd "$M/freezes" && echo *)"
