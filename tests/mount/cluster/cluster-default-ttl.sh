#!/usr/bin/env bash
# suites: once extra long
# With the default session_ttl, a plain guard's job survives a stall of etcd of 29 s. With the session_ttl that the guide teaches
# for a quick failover, the same stall kills the job.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

quick=$(grep -om 1 'session_ttl=[0-9]*s' "$lib_tree/tools/docs/README.md") || fail "the guide teaches no short session_ttl"

etcd_start 1
HOST_TTL='' host_start a
guard kept -- ./work kept
host_start b "$quick"
guard lost -- ./work lost

etcd_pause 0
sleep 29 # the length of the stall
etcd_resume 0
returns lost 137
wait_until 60 serving b || fail "b does not come back"
code 2 guard kept --try -- true
check "the job runs" runs kept
