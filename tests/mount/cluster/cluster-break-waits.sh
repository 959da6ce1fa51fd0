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

# A lease whose answer waits is already its script's, so a rival does not re-enter it.
guard raced --on-lost warn -- ./work raced
code 0 unlock raced --force
sh -c '"$0" lock raced --reenter -w 1m -q && until [ -e tried ]; do sleep 0.05; done' "$LOKT" &
taker=$!
wait_until 10 state_is raced held || fail "the first script gets no lease"
sh -c '"$0" lock raced --reenter -w 50ms; exit' "$LOKT" 2>said && fail "the rival re-enters the lease"
: >tried
wait $taker || fail "the first script fails"
