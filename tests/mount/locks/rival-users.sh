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
