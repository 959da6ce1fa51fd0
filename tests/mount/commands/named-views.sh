#!/usr/bin/env bash
# suites: checked
# status, why and the refusals show who has each slot of a pool with named slots, and which are out of service.
# shellcheck disable=SC2154 # hold and queue set their variables
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M PATH=${LOKT%/*}:$PATH

code 0 declare board --slots named --everyone
code 2 guard board -- true
told "board is a pool without slots"
for slot in a b c; do
	code 0 declare board.$slot --everyone
done
code 0 freeze board.c 1h --reason smoke
hold first board@owner=ada

# A free slot beside a held one.
for command in status why; do
	code 0 $command board
	told "board is available: 1 of 3 slots is free"
	told "slot    a  held by ada"
	told "slot    b  free"
	told "slot    c  frozen by"
done
told "takes a free slot at once"
code 0 why board.b
code 2 why board.a
code 2 why board.c
code 2 why board.d
told "board.d is not a declared slot of the pool board"
code 2 guard board.d -- true
told "to list the slots: lokt status board"
code 2 guard board --take 3 -- true
told "short of slots: 2 of 3 slots are in service, and you asked for 3; c is frozen by"
code 1 guard board.b --shared -- true
told "leave out --shared"
code 1 guard board --slots 3 -- true
told "board is a pool with named slots; leave out --slots"

# In a group, the name that is in the way is blamed.
hold other deploy
code 2 guard board+deploy --try -- true
told "board+deploy: deploy is held"
let_go "$other"
code 0 doctor
told "1, none unusual"

# An earlier waiter holds the free slot back, unless it waits for a thaw.
queue big board@take=2,owner=big
for name in board board.b; do
	code 2 why $name
	told "big (pid $big) waits first, for 2 slots"
	code 2 guard $name --try -- true
	told "big (pid $big) waits first"
done
die KILL "$big"
code 0 freeze deploy 1h
queue patient board+deploy@frozen=wait
code 0 why board
code 0 why board.b
die KILL "$patient"

code 0 lock board 1h --owner ci
code 2 guard board --try -- true
told "busy: 0 of 3 slots are free; a is held by ada"
told "b is held by"
let_go "$first"
code 2 lock board 1h --owner ci --try
told "already held by ci (lease, slot b"
code 2 lock board 1h --owner ci --wait --timeout 100ms
told "already held by ci (lease, slot b"

# The pool's freeze stops a request for a slot.
code 0 freeze board 1h --reason moving
code 2 guard board.a -- true
told "(board is frozen)"
code 2 why board.a
told "lokt unfreeze board "

# A slot that is missing is blamed, and not a freeze that the request ignores.
code 0 declare gpu --slots named --everyone
code 0 declare gpu.0 --everyone
code 0 freeze gpu.0 1h --label broken
code 2 guard gpu.0+gpu.2 --ignore-freeze broken -- true
told "gpu.2 is not a declared slot of the pool gpu"

# A freeze of many slots is described once.
code 0 declare port --slots named --everyone
for slot in {80..87}; do
	code 0 declare "port.$slot" --everyone
done
code 0 freeze 'port.8*' 1h
code 2 guard port -- true
told "(port.8* is frozen), and so are 7 more"

# The size of a prefix does not apply to a slot.
code 0 declare 'gp*' --slots 4 --everyone
code 2 guard gpu.2 -- true
told "gpu.2 is not a declared slot of the pool gpu"
code 2 lock gpu.2 1h
told "gpu.2 is not a declared slot of the pool gpu"
code 2 why gpu.2
told "gpu.2 is not a declared slot of the pool gpu"
code 0 declare gpu.2 --everyone
code 0 guard gpu.2 -- true
code 0 guard gpu -- true

# A slot and its pool are read one after the other, and the pool may go in between.
while [ ! -e "$T/stop" ]; do
	"$LOKT" declare flip --slots named --everyone
	"$LOKT" declare flip --remove
done >/dev/null 2>&1 &
for _ in {1..150}; do
	"$LOKT" why flip.a >"$T/said" 2>&1
	(($? < 128)) || fail "why crashes: $(<"$T/said")"
done
: >"$T/stop"
wait $!
