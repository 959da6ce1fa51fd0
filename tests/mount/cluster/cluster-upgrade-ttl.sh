#!/usr/bin/env bash
# suites: once extra long
# A session that began before 0.15.0, with the default TTL of 10 s, keeps that TTL through upgrades in place, to each release since and then
# to this build. So if the host is cut off while it loads the state, its job is dead before another host gets the lock. The host's next
# session has the new default.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1
old=$("$lib_tree/tests/promises/build-release.sh" 0.12.0) || { code=$? && echo "$old" && exit $code; }
second=$("$lib_tree/tests/promises/build-release.sh" 0.15.0) || exit
last=$("$lib_tree/tests/promises/build-release.sh" "$(awk 'END { print $1 }' "$lib_tree/tests/promises/releases.txt")") || exit

# beat_count: prints how many beats a has sent since its last batch.
beat_count() {
	etcd_ctl get --prefix lokt/test/beats/ -w json | jq '.kvs[0].version // 0'
}

# Once a second beat is stored, a has had the reply to the first.
has_beaten_twice() {
	(($(beat_count) >= 2))
}

# both_upgrade DIRECTORY RULES: upgrades a and b to the release in that directory, and waits until they follow its rules.
both_upgrade() {
	local host
	for host in a b; do
		check "the upgrade of $host to $1" "$1/loktfs" --upgrade "$T/$host"
		wait_until 30 serving $host || fail "$host does not serve with $1"
	done
	for host in a b; do
		wait_until 30 jq -e ".cluster.rules >= $2" $host/status.json || fail "the rules stay old on $host"
	done
}

etcd_start 1
LOKTFS=$old/loktfs host_start b # 0.12.0 cannot join a cluster with newer rules
port=$(etcd_port)
python3 "$lib_tree/tests/mount/cluster/slow-link.py" "$port" "${ETCD_URLS[0]}" 200000 >carried &
wait_until 10 grep ready carried || fail "the link does not start"
head -c 1000000 /dev/urandom >b/files/first
LOKTFS=$old/loktfs HOST_TTL='' ETCD_OPTIONS=etcd=127.0.0.1:$port host_start a
both_upgrade "$second" 7
both_upgrade "$last" 8
check "the upgrade of b" "$LOKTFS" --upgrade "$T/b"
wait_until 30 serving b || fail "b does not serve after its upgrade"
for ((i = 0; i < 15; i++)); do # in pieces, so that a never lags
	head -c 100000 /dev/urandom >"b/files/$i"
	catch_up a
done
guard job -- ./work job

check "the upgrade" "$LOKTFS" --upgrade "$M"
wait_until 30 has_beaten_twice || fail "a sends no beats while it loads"
touch requests.held replies.held
same "the state" loading "$(jq -r .cluster.state "$M/status/@mount.json")"
exec 5<b/locks/job
check "the job is dead when b gets its lock" dead job
returns job 137

rm requests.held replies.held
wait_until 90 serving a || fail "a does not come back"
same "the TTL of the next session" 60000 "$(jq '.cluster.hosts[] | select(.self and .state == "live") | .ttl_ms' "$M/status.json")"
