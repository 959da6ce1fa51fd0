#!/usr/bin/env bash
# suites: upgrade
# A cluster has no pool with named slots while a host of an older release is in it. Checks that hosts of both versions
# refuse the same requests and keep the same state, and that the pool works once that host is upgraded.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1

# checkpoints_agree: writes on the new host until a checkpoint is due. It is stored only if the old host computes the same bytes.
checkpoints_agree() {
	local first last
	first=$(jq .cluster.checkpoint new/status.json) last=$first
	while [ "$last" = "$first" ]; do
		check "a write" dd if=/dev/zero of=new/files/ballast bs=64k count=4 conv=notrunc status=none
		last=$(jq .cluster.checkpoint new/status.json)
	done
	wait_until 10 stored "$last" || fail "the old host does not confirm the checkpoint $last"
}

stored() {
	etcd_ctl get --print-value-only lokt/@checkpoints/test | grep -q " $(printf %016x "$1") "
}

etcd_start 1
host_start old session_ttl=1m
LOKTFS=$NEW/loktfs host_start new session_ttl=1m
check "declarations" touch new/declared/{board,board.a,board.b,job@slots=2}
if shows '.cluster.rules < 7' >/dev/null; then
	expect 'open EOPNOTSUPP' "open:wr+creat:$M/declared/db@slots=named"
	mv new/declared/board new/declared/board@slots=named 2>said && fail "a lock has become a pool"
	told "not supported"
	# The engine would log the watch before it refuses the request.
	expect 'open EINVAL' "open:rw:$L/job@take=2,overdue=1h"
	expect 'open EINVAL' "open:wr+creat+trunc:$M/leases/job@take=2,overdue=1h"
	expect 'close OK' "open:rw:$L/board.a" close
	checkpoints_agree
	wait_until 5 logs_agree old new || fail "the logs differ: $(diff {old,new}/audit.jsonl)"
fi

on old && upgrade
on new && rules_awaited
check "a lock becomes a pool" mv new/declared/board new/declared/board@slots=named
hold both board@take=2
expect 'open EAGAIN' "open:rw:$T/old/locks/board.b@try"
let_go "$both"
wait_until 5 logs_agree old new || fail "the logs differ: $(diff {old,new}/audit.jsonl)"
