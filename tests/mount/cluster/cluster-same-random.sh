#!/usr/bin/env bash
# suites: once
# Two copies of a memory snapshot may get the same random bytes. Their mounts are still two hosts, and their runs of
# guard --grace still exclude each other.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

etcd_start 1
with_library samerandom
host_start a
host_start b
check "the hosts have different ids" [ "$(cut -d' ' -f3 a.state/cluster)" != "$(cut -d' ' -f3 b.state/cluster)" ]

same=$LOKT_BUILD/lokt-samerandom.so:$LD_PRELOAD
mkfifo finish
LD_PRELOAD=$same "$LOKT" guard --mount a job --grace 1m -- sh -c ': >began; : <finish' &
first=$!
wait_until 10 test -e began || fail "the first run does not begin"
LD_PRELOAD=$same "$LOKT" guard --mount b job --grace 1m --try -- touch overlapped 2>/dev/null
check "the second run is refused" [ $? = 2 ]
refute "the second run has shared the lease" test -e overlapped
: >finish
finished "$first"
