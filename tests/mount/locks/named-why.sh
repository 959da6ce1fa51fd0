#!/usr/bin/env bash
# suites: checked first
# The file "why" explains each refusal that concerns a pool with named slots.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/named-lib.sh" || exit 1

# denied ERRNO FILE TEXT: an open of the file fails, and "why" then matches TEXT, which is a pattern.
denied() {
	expect "open $1" "open:wr+creat+trunc:$M/$2"
	explains "$3"
}

explains() {
	# shellcheck disable=SC2053 # a pattern
	[[ $(cat "$M/why") = *": "$1* ]] || fail "expected '$1', got: $(cat "$M/why")"
}

lokt_start max_names=12
named_pool board
denied EBUSY locks/board 'board has 0 slots in service, and you need 1; an admin adds one by creating declared/board.NAME'
named_add board usb0 usb1 usb2

for spec in board@slots=3 board@shared board.usb0@every=1h; do
	denied EINVAL "locks/$spec" 'board is a pool with named slots, which cannot be combined with'
done
for folder in locks leases; do
	denied EINVAL $folder/db@take=2 'take is more than the pool has; give slots'
	denied EINVAL $folder/board@slots=named 'slots=named is only for declared/'
	denied EBUSY $folder/board.usb9 'board.usb9 is not a slot of its pool, since it is not declared'
	denied ENAMETOOLONG $folder/board@take=30 'the names of the hold, with its pools and slots, would have more than 255'
done
denied EINVAL 'declared/rig*@slots=named' 'a prefix cannot have named slots'

echo '1h smoke' >"$M/freezes/board.usb0"
chmod 644 "$M/declared/board.usb2"
short='board has 1 slot in service, and you need 2: usb0 is frozen (smoke), usb2 admits fewer users than the pool'
denied EBUSY locks/board@take=2 "$short; to wait until that changes, add the option frozen=wait"
denied EAGAIN locks/board@take=2,frozen=wait,try "$short"
denied ETIMEDOUT locks/board@take=2,frozen=wait,timeout=10ms "waited * but $short"
denied EBUSY locks/board.usb0 'board.usb0 is frozen by * (smoke)'
rm "$M/freezes/board.usb0"
chmod 666 "$M/declared/board.usb2"
echo 1h >"$M/freezes/board"
denied EBUSY locks/board.usb1 'board is frozen by'
rm "$M/freezes/board"

hold first board@owner=first
hold second board.usb1+deploy@owner=second
denied EAGAIN locks/board@take=2,try 'board is held by first*, and has 1 of 3 slots free'
denied EAGAIN locks/board.usb1@try 'board.usb1 is held by second'
denied EAGAIN locks/board+deploy@try 'deploy is held by second'
queue big board@take=2,owner=big
denied EAGAIN locks/board@try 'board is waited for by big'
denied EAGAIN locks/board.usb2@try 'board is waited for by big'
die KILL "$big"

# A slot of one's own is not what is in the way.
exec 9<>"$L/board"
denied EAGAIN locks/board@try 'board is held by first*, and has 0 of 3 slots free'
exec 9>&-

refute "a busy pool is unmade" rm "$M/declared/board@slots=named"
explains 'a lock is in use * or cease to be a pool with named slots'
denied EBUSY declared/deploy@slots=named 'a lock is in use * begin or cease to be a pool with named slots'
let_go "$first" "$second"

echo 1h >"$M/leases/board@owner=ci"
denied EEXIST leases/board@owner=ci 'you have a lease on a slot of board under the label ci already'
hold many a+b+c+d+e+f+g+h
denied ENOLCK locks/board@take=2 'you have reached the limit max_names=12'
let_go "$many"
