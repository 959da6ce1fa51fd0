#!/usr/bin/env bash
# suites: checked
# A new daemon waits a second for the outcome of a job that has ended meanwhile. It answers no request during a slice of
# its search of /proc, which one process can make long. Checks that such a slice does not use up that second.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
skip_on_cluster 'There are no orphans'
flights shared
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1
export LOKT_MOUNT=$M
with_library blind

lokt_start
hold staying stays # the daemon searches only while a file of the old mount is open
hold leaving leaves
guard job --grace 1m -- sh -c './work job; exit 3'
lokt_stop
kill -KILL "$(<job.pid)"
returns job 3
courier_stop job

# The end of a holder makes the daemon search. The courier begins to send the outcome during that search.
"$LOKTFS" -o "state=$S" "$M" </dev/null >>daemon.log 2>&1 || fail "loktfs does not start"
echo 'stall /proc' >blind
kill -KILL "$leaving"
wait "$leaving" 2>/dev/null
wait_until 5 test -e blind.stalled || fail "the daemon does not search"
kill -CONT "$courier"
sleep 1.5
: >blind
lokt_started
outcome_is job '[3,null]'
check "a hold without an outcome ends too" "$LOKT" wait leaves -w 60
