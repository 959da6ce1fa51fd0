#!/usr/bin/env bash
# A cluster stores no frame while it has a host of the last release. Afterwards that release says to upgrade, even if no host runs.
. "$(dirname "$0")/../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1

# frames FOLDER: prints how many values in that folder of the cluster's keys begin like a frame.
frames() {
	etcd_ctl get --prefix "lokt/test/$1/" -w json | jq '[.kvs[]?.value | select(startswith("KLUv/"))] | length'
}

pointer() {
	etcd_ctl get --print-value-only lokt/@checkpoints/test
}

# Writes text through the present host until two more checkpoints are stored. It does not truncate the file, or they could find it empty.
checkpoints_pass() {
	local before
	for _ in 1 2; do
		before=$(pointer)
		until [ "$(pointer)" != "$before" ]; do cat text 1<>"$M/files/text" || fail "a write fails"; done
	done
}

seq 50000 >text
old=$LOKTFS
etcd_start 1 --unsafe-no-fsync
host_start early session_ttl=1m
LOKTFS=$NEW/loktfs host_start late session_ttl=1m
checkpoints_pass
same "the frames beside an old host" "0 0" "$(frames log) $(frames parts)"

on early
hold holder db
upgrade
on late
rules_awaited
checkpoints_pass
checkpoints_pass
check "some entries are frames" test "$(frames log)" -gt 0
check "some parts are frames" test "$(frames parts)" -gt 0
catch_up early
check "the other host has the file" cmp text early/files/text
check "the hold has lasted" state_is db held
let_go "$holder"
for host in early late; do
	on $host
	lokt_started
	lokt_stop
done

mkdir behind
timeout 30 "$old" -o "cluster=test,host=behind,$ETCD_OPTIONS,state=$T/behind.state" "$T/behind" 2>said && fail "the last release has joined"
told "its hosts use version 8 of the rules, and this loktfs knows version 7; upgrade it"
refute "it takes the frames for damage: $(<said)" grep -q backup said

LOKTFS=$NEW/loktfs host_start new session_ttl=1m
check "a new host has the file" cmp text new/files/text
