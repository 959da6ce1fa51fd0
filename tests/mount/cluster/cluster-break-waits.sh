#!/usr/bin/env bash
# suites: checked
# After a break, the next holder on any host waits until guard has killed the job, and guard still learns why it lost the lock.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1
. "$lib_tree/tests/harness/break-lib.sh" || exit 1

etcd_start 1 --unsafe-no-fsync
host_start b
host_start a
handovers_check "$T/b"
says a "broken by"
breaks_late own
follows own "$LOKT" guard own --try -- true
