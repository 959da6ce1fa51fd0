#!/usr/bin/env bash
# suites: checked first
# In a pool with named slots a waiter holds back only what it needs, and keeps its place if the server crashes.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/named-lib.sh" || exit 1

lokt_start
named_pool gpu 0 1 2

hold a gpu.0
queue b gpu.0
hold c gpu
gets "$c" gpu 1
queue d gpu@take=2
lokt_die
expect "open EAGAIN" "open:rw:$L/gpu@try"
expect "open EAGAIN" "open:rw:$L/gpu.2@try"
let_go "$a"
gets "$b" gpu 0
let_go "$c"
gets "$d" gpu 1,2

# A grant prefers a slot for which nobody waits.
queue any gpu
queue one gpu.1
let_go "$d"
gets "$any" gpu 2
gets "$one" gpu 1

# A new or thawed slot goes to a waiter at once, and a job keeps a retired one.
queue e gpu
named_add gpu 3
gets "$e" gpu 3
check "a busy slot can be frozen" bash -c "echo 1h >'$M/freezes/gpu.3'"
check "a busy slot can be retired" rm "$M/declared/gpu.0"
same "the retired slot" 0 "$(slots_of "$b" gpu)"
queue f gpu
let_go "$b" "$e"
check "the waiter skips both" lib_waits "$f" gpu
rm "$M/freezes/gpu.3"
gets "$f" gpu 3

# A hold is broken under either name, and its descriptor says so.
check "a break by the pool's name" rm "$L/gpu@token=$(status gpu.1 .holder.token)"
check "a break by the slot's name" rm "$L/gpu.2@token=$(status gpu.2 .holder.token)"
refute "a break by another slot's name" rm "$L/gpu.2@token=$(status gpu.3 .holder.token)"
same "the names in use" "gpu gpu.3" "$(cd "$L" && echo *)"
let_go "$any" "$one"

# A group has a slot of each pool, and its plain names stay mutexes.
named_pool db a b
exec 9<>"$L/gpu+db+deploy"
same "a group's line" '{"db":["a"],"gpu":["1"]}' "$(head -n 1 <&9 | jq -c .slot_names)"
expect "open EAGAIN" "open:rw:$L/gpu+db+deploy@try"
same "the rest" '{"db":["b"],"gpu":["2"]}' "$(head -n 1 <"$L/gpu+db" | jq -c .slot_names)"
for name in gpu gpu.1; do
	check "a renewal by $name" bash -c "echo '$name 1h' >'$M/renew'"
done
same "the renewals" 2 "$(status gpu.1 .holder.renewals)"
exec 9>&-

# A holder is told of those who wait for its slot or for any, but not for another slot.
queue g gpu.3
expect "poll none" "open:rw:$L/gpu@take=2" poll:pri:100
let_go "$f"
granted "$g"
for spec in gpu gpu.1; do
	"$TRY" "open:rw:$L/gpu@take=2" poll:pri:20000 close >polled &
	wait_until 10 grep -q '^open OK' polled || fail "not held: $(<polled)"
	hold next $spec
	check "a waiter for $spec is noticed" grep -q '^poll PRI' polled
	let_go "$next"
	rm polled
done

expect "open EAGAIN" "open:rw:$L/gpu@idle"
on_cluster || expect "close OK" "open:rw:$L/gpu.1@idle" close
let_go "$g"
