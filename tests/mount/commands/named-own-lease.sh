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

# ---- a script that has one of its user's leases in a pool may use the pool's name ----
named_pool rig a b c
install /dev/stdin leases.sh <<'END'
#!/bin/bash
for name in "${@:2}"; do lokt lock "$name" 10m || exit; done
: >"got.$1"
until [ -e "end.$1" ]; do sleep 0.05; done
lokt renew rig 10m
renewed=$?
lokt unlock rig
echo "$renewed $?" >"codes.$1"
END

# script_codes NAME: lets that script renew and release, and prints the two exit codes.
script_codes() {
	: >"end.$1"
	wait_until 10 test -s "codes.$1" && cat "codes.$1"
}

./leases.sh any rig >/dev/null &
wait_until 10 test -e got.any || fail "the first script gets no lease"
./leases.sh two rig.b rig.c >/dev/null 2>&1 &
wait_until 10 test -e got.two || fail "the second script gets no leases"
code 64 renew rig
same "the script with one lease" "0 0" "$(script_codes any)"
same "the script with two" "64 64" "$(script_codes two)"
same "the leases that are left" '["b","c"]' "$(status rig '[.holders[].slot_names.rig[]]' -c)"
