#!/usr/bin/env bash
# suites: checked first
# A lease on a named slot is reached by the pool's name and by the slot's, and keeps its slot through a restart.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/named-lib.sh" || exit 1

leased() {
	jq -r '.slot_names.board | join(",")' "$M/leases/$1" | paste -sd ' '
}

lokt_start
named_pool board usb0 usb1 usb2
cd "$M/leases" || fail "no leases"

echo 10m >board@owner=ci-1 || fail "no first lease"
echo 10m >board@owner=ci-2 || fail "no second lease"
same "the pool's leases" "usb0 usb1" "$(leased board)"
same "a label's lease" usb1 "$(leased board@owner=ci-2)"
same "a slot's lease" usb1 "$(leased board.usb1)"
same "the listing" "board board.usb0 board.usb1" "$(echo *)"
expect "open EEXIST" "open:wr+trunc:$M/leases/board@owner=ci-2"
check "a repeated step" bash -c 'echo 20m >board@owner=ci-2,reenter'
check "a repeated step that names the slot" bash -c 'echo 20m >board.usb1@owner=ci-2,reenter'
same "the pool's leases after that" "usb0 usb1" "$(leased board)"

for name in board board.usb0; do
	check "a renewal by $name" bash -c "echo 1h >>$name@owner=ci-1"
done
refute "another label renews a slot" bash -c 'echo 2h >>board.usb0@owner=ci-2'
refute "another label releases a slot" rm board.usb0@owner=ci-2
same "the TTLs" "[3600000,1200000]" "$(status board '[.holders[].ttl_ms] | tojson')"

# Leases on particular slots may share a label.
check "a further slot" bash -c 'echo 10m >board.usb2@owner=ci-1'
cd "$T" || fail "no folder"
lokt_stop
lokt_start
same "after a restart" "usb0 usb1 usb2" "$(leased board)"
take waiter board
check "a release by the slot's name" rm "$M/leases/board.usb2@owner=ci-1"
gets "$waiter" board usb2
check "a release by the pool's name" rm "$M/leases/board@owner=ci-2"
same "what is left" usb0 "$(leased board)"
let_go "$waiter"

# Of two leases with one label, a repeated step renews the one that has as many slots.
cd "$M/leases" || fail "no leases"
echo 10m >board.usb1+board.usb2@owner=ci-1 || fail "no lease of two"
check "a repeated step for two" bash -c 'echo 30m >board@owner=ci-1,take=2,reenter'
same "the TTLs after that" "[3600000,1800000]" "$(status board '[.holders[].ttl_ms] | tojson')"
cd "$T" || fail "no folder"
