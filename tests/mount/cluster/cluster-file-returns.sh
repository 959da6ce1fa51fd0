#!/usr/bin/env bash
# suites: checked
# A running host rewrites the file `cluster` of its state directory if that is missing or outdated. Without the file, the next
# mount would take the directory for that of a single host.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

is_right() {
	cmp -s "$S/cluster" right
}

etcd_start 1
host_start a session_ttl=3s
lokt_stop
cp "$S/cluster" outdated
host_start a session_ttl=3s
"$LOKT" lock deploy 1h >/dev/null || fail "no lease"
cp "$S/cluster" right
refute "the file has not changed with the mount" cmp -s outdated right

rm "$S/cluster"
check "an idle host brings the file back" wait_until 20 is_right

kill -KILL "$D"
wait_until 10 lib_dead "$D" && wait_until 15 serving a || fail "no new server"
at a
cp outdated "$S/cluster"
check "a new server replaces an outdated file" wait_until 20 is_right

rm -r "${S:?}"/*
lokt_stop
check "a host that stops leaves the file" is_right
host_start a session_ttl=3s
check "the next mount is in the cluster" test -e "$M/leases/deploy"
