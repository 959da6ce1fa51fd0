#!/usr/bin/env bash
# suites: checked
# In a cluster, guard --grace holds named slots as a lease.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

etcd_start 1
host_start b
host_start a
code 0 declare board --slots named --everyone
for slot in board.usb{0,1,2}; do
	code 0 declare "$slot" --everyone
done

code 0 guard board+deploy --mount "$T/b" --take 2 --grace 1h --reason test -w 20 -- printenv LOKT_SLOT_board
same "the slots of a group" usb0,usb1 "$(<"$T/said")"
code 0 guard board --grace 1h -w 20 -- "$LOKT" guard board.usb0 --reenter -n -- printenv LOKT_SLOT
same "the slot of an inner guard" usb0 "$(<"$T/said")"

guard board.usb0 --grace 1h -- ./work board.usb0
guard board --grace 1h --mount "$T/b" -- ./work board
code 0 lock board 1h --owner ci
code 0 renew board 2h --owner ci --mount "$T/b"
code 0 guard board -n --under-lease --owner ci --mount "$T/b" -- printenv LOKT_SLOT
same "the slot under a lease" usb2 "$(<"$T/said")"
code 0 unlock board --owner ci --mount "$T/b"
code 64 unlock --force board
code 0 unlock --force board.usb1
returns board 137
check "the other job still runs" runs board.usb0
finish board.usb0
