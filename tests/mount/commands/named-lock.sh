#!/usr/bin/env bash
# suites: checked
# lock, renew, unlock, exists and wait with a pool that has named slots. None of them may pick the wrong hold.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M
code 0 declare board --slots named --everyone
for slot in board.usb{0,1,2}; do
	code 0 declare "$slot" --everyone
done

# ---- a lease, under both names ----
code 0 lock board 1h --owner ci-7 --reason test
told "slot usb0"
code 0 lock board 1h --owner ci-7 --reenter --json
same "the repeated lease" '{"board":["usb0"]}' "$(jq -c .slot_names "$T/said")"
code 2 lock board 1h --owner ci-7
told "to get another slot, name it"
for name in board board.usb0 board+board.usb0; do
	code 0 renew "$name" 2h --owner ci-7
	code 0 guard "$name" -n --under-lease --owner ci-7 -- printenv LOKT_SLOT
	same "the slot under the lease of $name" usb0 "$(<"$T/said")"
done
code 0 exists board
code 0 exists board.usb0
code 3 exists board.usb1
code 0 wait board.usb1
code 2 wait board -w 10ms
code 3 unlock board --owner other
code 0 guard board --ttl 1m -- "$LOKT" renew board 5m
told "renewed for 5 min"
code 0 guard board --ttl 1m -- "$LOKT" renew board.usb1 5m

# ---- one label with two leases ----
code 0 lock deploy+board.usb2 1h --owner ci-7
for command in renew unlock; do
	code 64 "$command" board --owner ci-7
	told "board+board.usb0 and board+board.usb2+deploy; repeat the command with one of these"
done
code 2 lock board 1h --owner ci-7
told "renew board.usb0 1h --owner ci-7"
code 0 renew board.usb0 1h --owner ci-7
code 0 guard board+deploy -n --under-lease --owner ci-7 -- printenv LOKT_SLOT
same "the lease that has all names" usb2 "$(<"$T/said")"
code 0 unlock board.usb0 --owner ci-7
code 0 exists board.usb2
code 0 unlock board --owner ci-7
code 3 exists board

# ---- --force ----
code 0 lock board.usb0 1h --owner a
guard board -- ./work board
code 0 lock board 1h --owner c
code 64 unlock --force board
same "holders after the refusal" 3 "$(status board '.holders | length')"
code 0 unlock --force board.usb1
told "guard kills the job"
returns board 137
code 0 unlock --force board --owner c
code 0 exists board.usb0
code 0 unlock --force board
code 0 wait board -w 20
