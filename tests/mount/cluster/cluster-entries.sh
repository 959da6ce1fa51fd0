#!/usr/bin/env bash
# suites: checked
# The cluster's log does not depend on etcd's history. Compactions lose nothing, whether hosts run or not, and checkpoints
# delete old entries. With compact=no a host does not compact etcd. A write that is too large for etcd fails, and no other
# does.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

# compact: another user of etcd drops all history.
compact() {
	etcd_ctl compact "$(etcd_ctl put other x -w json | jq .header.revision)" >/dev/null || fail "etcd is not compacted"
}

first_entry() {
	etcd_ctl get --prefix --keys-only --limit 1 lokt/test/log/
}

# entries_deleted: writes on a, and succeeds once the first entry is gone.
entries_deleted() {
	dd if=/dev/zero of=a/files/ballast bs=200k count=1 conv=notrunc status=none && [ "$(first_entry)" != "$first" ]
}

options=session_ttl=30s,etcd_quota=32M,compact=no
etcd_start 1 --max-request-bytes 300000
host_start a $options
host_start b $options
first=$(first_entry)
echo precious >a/files/config
code 0 lock release 1d

# The server of b restarts after a compaction, and keeps its hold.
hold holder deploy
compact
lokt_die
catch_up b
same "the hold" held "$(jq -r .state b/status/deploy.json)"
kept=$(etcd_ctl put other y -w json | jq .header.revision)

refute "a write that is too large" dd if=/dev/urandom iflag=fullblock of=b/files/large bs=400k count=1 status=none
same "the file" 0 "$(stat -c %s b/files/large)"
code 2 guard deploy -n --mount "$T/a" -- true
let_go "$holder"

# The files are now larger than a request, so the checkpoints need smaller parts.
check "a smaller write" dd if=/dev/urandom iflag=fullblock of=b/files/large bs=200k count=2 status=none
wait_until 10 entries_deleted || fail "no checkpoint deletes entries"
check "the history is kept" etcd_ctl get --rev "$kept" other
echo late >b/files/late
token=$(jq .token b/locks/x)

host_crash a
at b
lokt_stop
compact
host_start a $options
same "the files" "precious late" "$(<a/files/config) $(<a/files/late)"
check "the lease" test -e a/leases/release
check "tokens grow" test "$(jq .token a/locks/x)" -gt "$token"
