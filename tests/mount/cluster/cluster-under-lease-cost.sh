#!/usr/bin/env bash
# suites: checked
# Jobs with --under-lease would delay each other at their lock's status file. So a job neither syncs nor polls that file.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
need strace

job_check() {
	rm -f calls
	code 0 lock x 1h --owner me
	ASAN_OPTIONS=detect_leaks=0 check "the job" strace -f -o calls -e trace=openat,fsync "$LOKT" guard x --owner me --under-lease -- \
		sh -c 'until [ "$(grep -c -e /renew -e /status/x calls)" -ge 20 ]; do sleep 0.2; done'
	same "syncs on $1" 0 "$(grep -c 'fsync(' calls)"
	within "reads of the status on $1, all at the start" 1 2 "$(grep -c /status/x calls)"
}

export LOKT_MOUNT=$M
lokt_start
job_check "one host"
etcd_start 1 --unsafe-no-fsync
host_start a session_ttl=1m
job_check "a cluster"
