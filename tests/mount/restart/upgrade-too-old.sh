#!/usr/bin/env bash
# suites: once extra
# An upgrade in place refuses the newest daemon that is too old, which keeps its locks. An unmount leads on.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
LOKT_RELEASE=0.15.0
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1

lokt_start
echo 1h >"$M/leases/kept"
holder='' waiter=''
hold holder x
queue waiter x
"$NEW/loktfs" --upgrade "$M" 2>said && fail "the upgrade goes on"
told "is $RELEASE or earlier, and cannot be upgraded in place; when no job runs, unmount and mount again"
check "the release still serves" served_by "$OLD"
same "the holder and the waiter" "[$holder,$waiter]" "$(status x '[.holder.pid, .waiters[].pid]' -c)"
let_go "$holder"
granted "$waiter"
let_go "$waiter"

code 0 unmount "$M"
LOKTFS=$NEW/loktfs lokt_start
code 0 exists kept --mount "$M"
