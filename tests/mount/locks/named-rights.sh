#!/usr/bin/env bash
# suites: checked first
# A pool hands out only slots that admit all of its users. The right to one slot gives a user that slot and no other.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/named-lib.sh" || exit 1
. "$lib_tree/tests/harness/rights-lib.sh" || exit 1

lokt_start allow_other
named_pool board usb0 usb1 usb2

declaration board.usb0 644
ask_as "$ada" first "$LEASE:$L/board" pause
gets "$first" board usb1
ask_as "$ada" named "$LEASE:$L/board.usb0"
refused "$named" EACCES
hold own board.usb0

# A waiter that loses its right to the pool gets nothing.
hold last board
wait_as "$ada" waiter "$L/board"
chmod 644 "$M/declared/board@slots=named"
let_go "$last"
refused "$waiter" EACCES
leaves_nothing board.usb2

ask_as "$ada" named "$LEASE:$L/board.usb2" pause
gets "$named" board usb2

# With take, the pool would add the slot that has its own permissions.
die KILL "$named"
let_go "$own"
wait_until 5 state_is board.usb2 free || fail "the slot stays held"
ask_as "$ada" more "$LEASE:$L/board.usb2@take=2"
refused "$more" EACCES
