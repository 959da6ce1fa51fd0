#!/usr/bin/env bash
# suites: checked
# A cluster behind etcd-proxy.js, which acts like newer versions of etcd and like a proxy with a size limit.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
need node

# A host that writes enough stores a checkpoint, and then tries to compact.
compaction_is_denied() {
	head -c 100000 /dev/urandom >"$M/files/data"
	[ "$(jq .cluster.compaction_denied "$M/status.json")" = true ]
}

etcd_start 1
proxy_start future small
future=$proxy
proxy_start strict

ETCD_OPTIONS=etcd=$future host_start a compact=no,session_ttl=1m
doctor_awaited "ms, version 3.7"
hold first deploy
refute "a write above the proxy's limit" dd if=/dev/urandom iflag=fullblock of="$M/files/large" bs=1M count=1
catch_up a
same "the hold" "${first:?}" "$(status deploy .holder.pid)"
let_go "$first"
lokt_stop

# Without the status a host still learns the cluster id of each member, or it could not create a cluster.
ETCD_OPTIONS=etcd=$proxy,etcd=$proxy,etcd=$proxy host_start b cluster=strict,etcd_quota=16M,compact=no
doctor_awaited "ok    quorum"
doctor_awaited "only to root"
wait_until 5 doctor_is_content || fail "doctor says: $(<"$T/said")"
lokt_stop

ETCD_OPTIONS=etcd=$proxy host_start b cluster=strict,etcd_quota=16M,session_ttl=1m
wait_until 10 compaction_is_denied || fail "it never compacts: $(jq .cluster "$M/status.json")"
doctor_awaited "mount with compact=no, or grant this user the role root"
lokt_stop
