#!/usr/bin/env bash
# suites: checked
# A hold on a named slot is lost with its host's session. Checks that no other process on that host gets the slot until
# the holder closes it, however the two have asked for it, and that the other slots stay in use.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

# tries SPEC RESULT: an open that does not wait gets this result.
tries() {
	local pid
	take pid "$1" rw+nonblock
	refused "$pid" "$2"
	[ "$2" != OK ] || let_go "$pid"
	catch_up m
}

# parked NAME COUNT: so many requests wait for the lost hold on this name.
parked() {
	wait_until 5 jq -e ".lost_locks[0].waiters == $2" "$M/status/$1.json" >/dev/null || fail "$1 has not $2 waiters"
}

# has PID NAME: the process holds this slot.
has() {
	same "the holder of $2" "$1" "$(status "$2" .holder.pid)"
}

etcd_start 1
host_start m session_ttl=6s
host_start other session_ttl=1m
at m
for file in {board,db,rig,port,old}@slots=named board.{a,b,c} db.{a,b} rig.{a,b,c} port.{a,b} old.a; do
	check "declare $file" touch "$M/declared/$file"
done
hold any board
hold this db.a
hold two rig.c@take=2
hold early port
hold late port
let_go "$early"
hold unmade old
hold plain new

etcd_pause 0
wait_until 15 jq -e '.cluster.state == "joining"' "$M/status.json" >/dev/null || fail "it keeps its session"
etcd_resume 0
wait_until 15 serving m || fail "it does not join again"
check "a pool ends" rm "$M/declared/old@slots=named"
check "a pool begins" touch "$M/declared/new@slots=named" "$M/declared/new.a"
for round in first restarted; do
	for spec in board.a board board.b@take=2 db db.a rig.a rig.c port.b port@take=2 old old.a new new.a; do
		tries "$spec" EAGAIN
	done
	for spec in board.b board+board.c board.b+board.c@take=2 db.b rig.b port; do
		tries "$spec" OK
	done
	refute "a lease gets a lost slot" eval 'echo 1h >"$M/leases/db"'
	same "the lost slots" "board.a db.a port.b rig.a rig.c" \
		"$(jq -r '[.lost_locks[].name | select(contains("."))] | sort | join(" ")' "$M/status.json")"
	[ $round = first ] || break
	lokt_die
	wait_until 15 serving m || fail "it does not serve after the restart"
done

# lokt names the lost hold, and promises no slot at once.
code 2 guard board --try -- true
told "board is in use on this host (pid $any lost it"
for name in board board.a; do
	code 2 why $name
	told "in use on this host"
	told "waits for its turn"
done

# A request that the pool would refuse does not wait for the lost slot.
check "a freeze" eval 'echo 1h >"$M/freezes/db"'
for spec in db.a port@take=3; do
	take hopeless "$spec"
	refused "$hopeless" EBUSY
done

for spec in board.a@shared new@slots=2; do
	tries "$spec" EINVAL
done

# A request for any slot goes on once the lost one is frozen or retired.
take skips board
parked board 1
check "a freeze" eval 'echo 1h >"$M/freezes/board.a"'
granted "$skips"
has "$skips" board.b
let_go "$skips"
check "a thaw" rm "$M/freezes/board.a"
take skips board
parked board 1
check "a slot is retired" rm "$M/declared/board.a"
granted "$skips"
let_go "$skips"
check "it comes back" touch "$M/declared/board.a"

# A request for any slot goes on once another host has the lost one.
take next board
parked board 1
L=$T/other/locks hold remote board
granted "$next"
has "$next" board.b

# A waiter in the queue of the full pool gives the lost slot back, once.
hold third board
queue last board
let_go "$remote"
parked board 1
refute "a waiter has got the lost slot" lib_opened "$last"
let_go "$any"
granted "$last"
has "$last" board.a
same "grants that were given back" 1 "$(events '.returned' | wc -l)"

let_go "$next" "$third" "$last" "$this" "$two" "$late" "$unmade" "$plain"
wait_until 5 jq -e 'has("lost_locks") | not' "$M/status.json" >/dev/null || fail "a lost hold is left"
