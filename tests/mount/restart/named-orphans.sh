#!/usr/bin/env bash
# suites: checked kernel
# After a restart of the daemon each running job keeps its named slots, although its spec has other names than its hold.
# The slot of a job that has ended becomes free, unless another job's descriptor could be taken for its own.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/named-lib.sh" || exit 1
flights exclusive
. "$lib_tree/tests/harness/orphans-lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1
export LOKT_MOUNT=$M

frees() {
	wait_until 10 state_is "$1" free || fail "$1 stays held: $(<"$M/status/$1.json")"
}

lokt_start
named_pool board 0 1 2 3 4 5 6 7
named_pool rig a b
hold plain board
child heir board
hold two board@take=2
hold group board+deploy
hold more board.6@take=2
hold named rig.b
hold ended rig.a
again kill die KILL "$ended"
frees rig.a
kept rig.b "$named"
kept board.0 "$plain"
kept board.3 "$two"
kept board.4 "$group"
kept board.5 "$more"
same "the only free board" '["7"]' "$(head -n 1 <"$L/board" | jq -c .slot_names.board)"

# The descriptors of locks/board keep no hold that has further names.
let_go "$group"
frees board.4
let_go "$two" "$more"
frees board.3
frees board.5

# They cannot be told from each other, so the child's slot stays although its opener is gone.
let_go "$plain"
expect "open ETIMEDOUT" "open:rw:$L/board.1@timeout=1500ms"
kill "$heir"
frees board

# An owner label tells them apart, and so do bind=pid and guard.
hold first board@owner=first
hold second board@owner=second
hold bound board@bind=pid,owner=bound
hold other board@bind=pid,owner=bound
for job in early late; do
	"$LOKT" guard -q board --owner guard -- ./work $job &
	works $job
done
again stop
let_go "$first" "$bound"
kill "$(<early.pid)"
for slot in 0 2 4; do
	frees board.$slot
done
for slot in 1 3 5; do
	expect "open EAGAIN" "open:rw:$L/board.$slot@try"
done
runs late
let_go "$second" "$other" "$named"
