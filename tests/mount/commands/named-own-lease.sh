#!/usr/bin/env bash
# suites: checked
# In a pool, a job stays on the slot that its lease has, and lokt why speaks only of that pool.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/named-lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M
PATH=${LOKT%/*}:$PATH
named_pool board usb0 usb1 usb2
named_pool testdb t1

# ---- a lease that does not cover the request ----
code 0 lock board.usb2 1h --owner me
code 64 guard board --take 2 --under-lease --owner me -- touch ran
code 64 guard board.usb0 --take 2 --under-lease --owner me -- touch ran
code 64 guard board+testdb --under-lease --owner me -- touch ran
advice=$(grep -o 'lokt guard board.*' said | sed 's/REST/testdb/; s/COMMAND/printenv LOKT_SLOT_board/')
same "the board of: $advice" usb2 "$(sh -c "$advice")"
refute "a job has run on another board" test -e ran
code 0 guard board.usb0+testdb --under-lease --owner me -- true
code 0 guard board+testdb --under-lease --owner other -- true
code 0 unlock board --owner me
code 0 lock numbered 1h --slots 3 --owner me
code 64 guard numbered --slots 3 --take 2 --under-lease --owner me -- true

# ---- why ----
holder=
hold holder board+testdb
code 0 lock board.usb1+board.usb2 1h --owner other
code 2 why board --mount "$M"
told "in slot usb0,"
refute "another pool's slot is shown as a board" grep -E 'in slots? [^,]*t1' said
LOKT_OWNER=third code 2 why board
refute "a victim is chosen" grep -E 'kill |--force' said
let_go "$holder"

code 64 declare board.10.0.0.5:22
told "board.10-0-0-5-22"
