#!/usr/bin/env bash
# suites: checked
# At a fair name the user who holds the least goes next. Only its owner and admins steer other users' waiters.
# shellcheck disable=SC2154 # the helpers set their variables
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/rights-lib.sh" || exit 1

cp "$LOKT" "$T/bin/lokt"
lokt_start allow_other
export LOKT_MOUNT=$M
pool=gpu@slots=3

# steers CODE WHO FLAG PID: that command of lokt queue exits with this code.
steers() {
	local got=0
	as "$2" "$T/bin/lokt" queue gpu "$3" "$4" >said 2>&1 || got=$?
	same "queue $3 as $2: $(<said)" "$1" $got
}

declaration $pool 666 "$carol"
hold_as "$ada" two $pool,take=2
hold_as "$bob" one $pool
wait_as "$ada" ada1 "$L/$pool"
wait_as "$ada" ada2 "$L/$pool"
wait_as "$bob" bob1 "$L/$pool"
wait_as "$bob" bob2 "$L/$pool"
code 0 declare gpu --fair
order() { status gpu '[.waiters[].pid] | join(" ")' -r; }
same "the order" "$bob1 $ada1 $ada2 $bob2" "$(order)"
lokt_die
same "the order after a crash" "$bob1 $ada1 $ada2 $bob2" "$(order)"

steers 4 "$bob" --cancel "$ada1"
steers 4 "$bob" --first "$bob2"
steers 0 "$ada" --cancel "$ada1"
refused "$ada1" ECANCELED
steers 0 "$carol" --first "$ada2"
same "the order after first" "$ada2 $bob1 $bob2" "$(order)"
steers 0 "$carol" --cancel "$bob2"
refused "$bob2" ECANCELED
let_go "$one"
granted "$ada2"
granted "$bob1"
wait_until 5 jq -e '.holders | length == 1' "$M/status/gpu.json" || fail "the waiters still hold"

# ---- who has used it: ada's first hold still runs ----
code 0 stats gpu --by-user --json
same "the holds" "[[$ada,2],[$bob,2]]" "$(jq -c '[.users[] | [.uid, .holds]]' said)"
check "the figures add up: $(<said)" jq -e '.slots == 3 and .busy_percent > 0 and .busy_percent <= 100 and
	.users[0].slot_ms >= .users[1].slot_ms and (([.users[].share_percent] | add) - 100 | fabs < 0.2)' said
let_go "$two"
wait_until 5 state_is gpu free || fail "the pool is still held"
code 0 stats gpu --by-user --json
same "an ended hold of two slots counts twice" \
	"$(events ".held_ms != null and .uid == $ada" -c | jq -s 'sort_by(.token) | map(.held_ms) | add + .[0]')" \
	"$(jq ".users[] | select(.uid == $ada) | .slot_ms" said)"
code 0 stats gpu --by-user
told "% busy"
code 64 stats --by-user
