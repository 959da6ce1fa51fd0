#!/usr/bin/env bash
# suites: checked first
# The server crashes just before or after it logs the grant of a named slot. The waiter still gets that one slot.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/named-lib.sh" || exit 1

with_library dying
dying x b 0
lokt_start
named_pool board usb0 usb1
hold keeper board

for side in b a; do
	for folder in locks leases; do
		hold holder board
		"$TRY" "open:rw+creat+trunc:$M/$folder/board@timeout=1m,owner=next" pause >opened &
		waiter=$!
		wait_until 5 lib_waits $waiter board || fail "it does not wait: $(<opened)"
		dying a $side 1
		let_go "$holder"
		wait_until 10 lib_dead "$D" || fail "the server does not die"
		lokt_started
		wait_until 10 grep -q '^open OK' opened || fail "$folder $side: $(<opened)"
		same "the holders" '[["usb0"],["usb1"]]' "$(status board '[.holders[].slot_names.board] | tojson')"
		same "the new holder" next "$(status board.usb1 .holder.owner)"
		die KILL $waiter
		[ $folder = locks ] || rm "$M/leases/board@owner=next" || fail "no release"
	done
done
let_go "$keeper"
