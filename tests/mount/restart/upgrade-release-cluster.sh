#!/usr/bin/env bash
# A live cluster of the release 8bc865d is upgraded host by host. Work continues in each mix of versions without an
# overlap, and all hosts write the same log.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1

# step HOST: raises a number in files/, and uses run/, a lease and a freeze. The referee is a kernel lock outside Lokt.
step() {
	local n
	flock -n 8 || fail "two hosts hold the lock at once"
	read -r n <"$1/files/n" && echo $((n + 1)) >"$1/files/n" &&
		mkdir "$1/run/d" && echo "$n" >"$1/run/d/new" && mv "$1/run/d/new" "$1/run/last" && rmdir "$1/run/d" &&
		echo 1h >"$1/leases/step" && echo 1h >"$1/freezes/step" && flock "$1/run/last" rm "$1"/{leases,freezes}/step
} 8>referee

# work HOST: counts under a lock until the file `enough` appears, and prints a line each time.
work() {
	while [ ! -e enough ]; do
		step "$1" 9<"$1/locks/n" || fail "$1 cannot work"
		echo
		lib_nap
	done
}

counted_since() {
	[ "$(stat -c %s "counted.$1")" -gt $(($2 + 2)) ]
}

# all_work: each host completes more work from now on.
all_work() {
	local host
	for host in a b c; do
		wait_until 10 counted_since $host "$(stat -c %s counted.$host)" || fail "$host has stopped working"
	done
}

# logs_begin_alike: the logs are the same up to where that of a ends now.
logs_begin_alike() {
	local host
	cat a/audit.jsonl >begun
	catch_up b c
	for host in b c; do
		check "the logs of a and $host" cmp -n "$(stat -c %s begun)" begun $host/audit.jsonl
	done
}

etcd_start 1
for host in a b c; do
	host_start $host session_ttl=1m
	holds_begin $host
done
echo 0 >a/files/n
workers=()
for host in a b c; do
	: >counted.$host
	work $host >>counted.$host &
	workers+=($!)
done
on b && waiter_add a
on a && waiter_add a
all_work

# After each upgrade one more waiter joins the queue, so waiters of both versions stand in it.
for host in a b c; do
	on $host
	upgrade
	all_work
	holds_kept a b c
	waiter_add a
	logs_begin_alike
done

touch enough
finished "${workers[@]}"
catch_up c
same "the count" "$(cat counted.? | wc -l)" "$(<c/files/n)"
for host in a b c; do
	on $host
	holds_end $host
done
waiters_served a
wait_until 5 logs_agree a b c || fail "the logs differ: $(diff a/audit.jsonl b/audit.jsonl; diff a/audit.jsonl c/audit.jsonl)"
nothing_lost
