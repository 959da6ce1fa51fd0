#!/usr/bin/env bash
# A new cluster compresses from its first batch, and the last release reads those frames. A forgotten host of 0.15.0 would take them for
# damage, and ask for one checkpoint after another. It must say to upgrade instead, even if no host runs.
. "$(dirname "$0")/../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1
forgotten=$("$lib_tree/tests/promises/build-release.sh" 0.15.0) || fail "cannot build 0.15.0"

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

# The bytes of all values that the cluster has in etcd.
bytes_stored() {
	etcd_ctl get --prefix lokt/test/ -w json | jq '[.kvs[].value | length] | add * 3 / 4 | floor'
}

# forgotten_refused: 0.15.0 gives up with the right advice.
forgotten_refused() {
	local before
	before=$(pointer)
	mkdir -p behind
	timeout 30 "$forgotten/loktfs" -o "cluster=test,host=behind,$ETCD_OPTIONS,state=$T/behind.state" "$T/behind" 2>said &&
		fail "0.15.0 has joined"
	same "the checkpoints after the attempt of 0.15.0" "$before" "$(pointer)"
	told "of the rules, and this loktfs knows version 7; upgrade it"
	refute "it takes the frames for damage: $(<said)" grep -q backup said
}

# The checkpoint that was last due is stored, so the pointer stays as it is.
pointer_rests() {
	pointer | grep -q " $(printf %016x "$(jq .cluster.checkpoint "$M/status.json")") "
}

seq -f 'This is line %g of a text.' 20000 | head -c 400000 >text
etcd_start 1 --unsafe-no-fsync
LOKTFS=$NEW/loktfs host_start late session_ttl=1m
check "a write" cp text late/files/text
within "the bytes that 400 kB of text take in a new cluster" 1000 100000 "$(bytes_stored)"
same "the checkpoints so far" 0 "$(jq .cluster.checkpoint late/status.json)"
forgotten_refused

host_start early session_ttl=1m
check "the last release has the file" cmp text early/files/text
hold holder db
upgrade # before the first checkpoint, which the last release would store plain, so that 0.15.0 could read it
on late
rules_awaited
# While the pointer's older checkpoint has no batches, 0.15.0 replays the log from its start, and finds the rules there.
while pointer | grep -qE '^\w+ 0{16} '; do checkpoints_pass; done
check "some entries are frames" test "$(frames log)" -gt 0
check "some parts are frames" test "$(frames parts)" -gt 0
catch_up early
check "the other host has the file" cmp text early/files/text
check "the hold has lasted" state_is db held
let_go "$holder"

wait_until 10 pointer_rests || fail "the last checkpoint is not stored"
forgotten_refused

for host in early late; do
	at $host
	lokt_stop
done
forgotten_refused

LOKTFS=$NEW/loktfs host_start new session_ttl=1m
check "a new host has the file" cmp text new/files/text
