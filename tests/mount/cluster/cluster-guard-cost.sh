#!/usr/bin/env bash
# A guard in a cluster reads no file that grows with the other locks.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

need strace
strace -o /dev/null true 2>/dev/null || skip "strace cannot trace here"

etcd_start 1
host_start a
code 0 lock other 1h
for flag in --ttl --grace; do
	ASAN_OPTIONS=detect_leaks=0 strace -f -s 65536 -e trace=read,pread64 -o reads \
		"$LOKT" guard own $flag 1m -- true || fail "guard $flag fails"
	check "guard $flag reads the cluster's state" grep -qF deadline_ms reads
	refute "guard $flag reads the other lock" grep -qF '\"name\":\"other\",\"state\"' reads
done
