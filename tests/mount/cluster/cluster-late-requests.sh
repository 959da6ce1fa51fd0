#!/usr/bin/env bash
# suites: checked long
# A command that fails on a cut-off host does no harm when its request reaches etcd late, or when only the reply is lost.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
need python3

# heal: the link delivers all that it has held back.
heal() {
	rm ./*.held
	wait_until 20 "$LOKT" guard healed --mount far -w 1m -- true || fail "the link does not heal"
	catch_up near
}

minutes() {
	echo $(($(jq .ttl_ms "near/leases/$1") / 60000))
}

replace() {
	rm -f "near/leases/$1"
	code 0 lock "$1" 2h
}

etcd_start 1 --unsafe-no-fsync
port=$(etcd_port)
python3 "$lib_tree/tests/mount/cluster/slow-link.py" "$port" "${ETCD_URLS[0]}" 1000000000 >link.out &
wait_until 10 test -s link.out || fail "the link does not start"
ETCD_OPTIONS=etcd=127.0.0.1:$port host_start far session_ttl=5m
host_start near session_ttl=5m
code 0 lock same 2h
code 0 lock next 2h
catch_up far

for name in same next unseen; do
	touch requests.held replies.held
	code 1 renew $name 1m --mount far
	[ $name = same ] || replace $name
	heal
	same "the TTL of the $name lease" 120 "$(minutes $name)"
done

replace next
code 0 renew next 3h --mount far
catch_up near
same "the TTL after a renewal that succeeds" 180 "$(minutes next)"

touch replies.held
code 1 guard daily --try --every 1d --grace 5s --mount far -- touch ran
catch_up near
same "grants to the deaf host" 0 "$(count '.name == "daily" and .event == "acquire"')"
heal
code 0 guard daily --try --every 1d --grace 1m --mount far -- touch ran
check "the next attempt runs the job" test -e ran
