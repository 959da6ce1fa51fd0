#!/usr/bin/env bash
# suites: checked extra long
# If another program has a key in etcd, its history stays until half of the quota is in use. A host that may not look for such
# keys compacts as if there were none, and does not complain.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
quota=$((32 << 20))
head -c 100000 /dev/urandom >data

# shared_start KEY [QUOTA]: starts an etcd in which this key has an old revision, and sets `revision` to that.
shared_start() {
	key=$1
	etcd_start 1 --quota-backend-bytes="${2-$quota}" --bcrypt-cost 4 --unsafe-no-fsync
	revision=$(etcd_ctl put "$key" old -w json | jq .header.revision)
	check "a second revision" etcd_ctl put "$key" new
}

has_history() {
	[ "$(etcd_ctl get "$key" --rev "$revision" --print-value-only 2>&1)" = old ]
}

used_percent() {
	echo $(($(jq .cluster.used_bytes "$M/status.json") * 100 / quota))
}

# write COUNT: replaces a file so often.
write() {
	local i
	for ((i = 0; i < $1; i++)); do
		cp data "$M/files/data" || fail "a write fails: $(jq .cluster "$M/status.json")"
	done
}

# fill PERCENT: writes until so much of the quota is in use. The history stays meanwhile.
fill() {
	until (($(used_percent) >= $1)); do
		write 4
		has_history || fail "the history of $key is gone while $(used_percent)% of the quota are in use"
	done
}

# Writes some more, and succeeds if the host has compacted etcd, or has tried to. Newer versions of etcd let only root compact.
compacts() {
	write 1
	! has_history || [[ $(<"$M/status.json") = *compaction_denied* ]]
}

# ---- a key on either side of lokt/ ----

for name in /registry/config other/config; do
	shared_start $name
	host_start "${name//\//}" etcd_quota=$quota
	for _ in {1..600}; do
		: <"$L/x" || fail "no grant"
	done
	fill 35
	[ $name = other/config ] || lokt_stop
done

# ---- etcd does not run out of space ----

write 400
refute "etcd has never been compacted" has_history
same "etcd's alarms" "" "$(etcd_ctl alarm list)"
lokt_stop

# ---- a host that is not told the quota learns it. It may refuse a write to a file, but etcd does not fill up ----

shared_start other/config
host_start untold
for _ in {1..400}; do cp data "$M/files/data" 2>/dev/null; done
same "etcd's alarms" "" "$(etcd_ctl alarm list)"
same "the quota" $quota "$(jq .cluster.quota_bytes "$M/status.json")"
refute "etcd has never been compacted" has_history
lokt_stop

# ---- an etcd without a quota gets that of the option ----

shared_start other/config -1
host_start unlimited etcd_quota=$quota
write 250
refute "etcd has never been compacted" has_history
same "the quota" $quota "$(jq .cluster.quota_bytes "$M/status.json")"
lokt_stop

# ---- a user that may read only lokt/ ----

shared_start other/config $((64 * quota))
for words in 'user add root:secret' 'user add lokt:hush' 'role add lokt' 'user grant-role lokt lokt' \
	'role grant-permission lokt --prefix readwrite lokt/' 'auth enable'; do
	# shellcheck disable=SC2086 # the words are arguments
	check "etcdctl $words" etcd_ctl $words
done
ETCD_CTL_FLAGS=(--user root:secret)
host_start limited user=lokt:hush
wait_until 10 compacts || fail "etcd is never compacted: $(jq .cluster "$M/status.json")"
refute "a complaint about the look" grep 'permission denied' "$T/daemon.log" "$M/status.json"
