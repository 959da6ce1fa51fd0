#!/usr/bin/env bash
# suites: checked
# --take of guard and lock, how the commands show it, and its way through export and import.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/move-lib.sh" || exit 1

# gets SLOTS ARGUMENT…: the command of this guard has that LOKT_SLOT.
gets() {
	code 0 guard "${@:2}" -- printenv LOKT_SLOT
	same "LOKT_SLOT of guard ${*:2}" "$1" "$(<said)"
}

code 1 guard gpu --take 2 --mount "$T" -- true
refute "without a mount, it advises a size" grep -e --slots said
single old
code 64 guard gpu --take 2 -- true
told "add --slots"
code 64 lock gpu --slots 2 --take 3
told "more than --slots 2"
gets 0 gpu --slots 4 --take 1
gets "0,1 0,1" gpu+rig --slots 4 --take 2
gets 0,1 gpu --slots 4 --take 3 -- "$LOKT" guard gpu --slots 4 --take 2 --reenter -n
code 2 guard gpu --slots 4 --take 2 -- "$LOKT" guard gpu --slots 4 --take 3 --reenter -n -- true
code 0 export
same "an export without take" 1 "$(jq .version said)"

code 0 lock gpu 1h --slots 8 --take 5 --owner big
told ", slots 0-4"
code 0 lock gpu+rig 1h --slots 8 --take 2 --owner pair
code 0 lock farm 1h --slots 300 --take 200
told ", 200 slots"
code 2 guard gpu --slots 8 --take 2 -n -- true
told "7 of 8 slots; 1 free is too few for --take 2"
queue waiter gpu@slots=8,take=8
code 0 status
told "5,6 (of 8)"
told "0,1 (of 8)"
told "200 slots (of 300)"
code 0 status gpu
told "5 of 8 slots, slots 0-4"
code 2 why gpu
told "takes 8 slots"
code 0 top
told "slots 7/8"
code 0 audit gpu
told "slots 5,6 0,1"
die KILL "$waiter"

pools() {
	jq -c '[.locks[] | select(.holder) | [.name, (.holders[] | [.owner, .token, .take, .slot_list])]]' "$M/status.json"
}
"$LOKT" export >saved || fail "cannot export"
same "an export with take" 2 "$(jq .version saved)"
before=$(pools)
single new
code 0 lock gpu --slots 8 --take 3 --owner here
code 2 import saved
told "1 conflict;"
code 0 unlock gpu --owner here
code 0 lock farm --slots 300 --take 150 --owner here
code 2 import saved
told "farm is leased by here"
code 0 unlock farm --owner here
jq 'del(.sha256) | .leases[0].slot_list[1] = 0' saved >edited
code 1 import edited
told ".leases[0].slot_list is missing or invalid"
code 0 import saved
code 0 import saved
same "the imported pools" "$before" "$(pools)"
