#!/usr/bin/env bash
# suites: once extra
# With the session_ttl that lokt-cluster(7) teaches, a plain guard's job survives 20 s without etcd, as in an upgrade of etcd. On
# a host with the default, the same outage kills the job.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

taught=$("$MANUAL" block lokt-cluster.7 'lokt status --hosts' | grep -o 'session_ttl=[0-9a-z]*') || fail "the setup has no session_ttl"
for text in '[Service]' 'lokt freeze @all'; do
	check "the block with $text has the same option" grep -F "$taught" <<<"$("$MANUAL" block lokt-cluster.7 "$text")"
done

etcd_start 1
host_start a "$taught"
guard kept -- ./work kept
host_start b
guard lost -- ./work lost

etcd_kill 0
sleep 20 # the length of the outage
etcd_resume 0
returns lost 137
wait_until 60 serving b || fail "b does not come back"
code 2 guard kept --try -- true
check "the job runs" runs kept
