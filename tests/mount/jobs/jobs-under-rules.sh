#!/usr/bin/env bash
# suites: checked first
# Neither a declaration nor a freeze makes the board look better than it is.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1
export LOKT_MOUNT=$M
lokt_start

# ---- a job whose only run has failed keeps its deadline when its watch is declared ----
code 1 guard failed --overdue-after 1h -- false
due=$(record failed '.watch.due_ts // empty')
check "a deadline" test -n "$due"
code 0 declare failed --overdue-after 1h
same "the deadline" "$due" "$(record failed '.watch.due_ts // empty')"

# ---- a freeze does not excuse a declared job that hangs ----
code 0 declare hung --overdue-after 200ms
hold holder hung
is_overdue hung
code 0 freeze hung 1h
code 2 jobs --trouble hung
let_go "$holder"

# ---- a prefix freezes a name also if its neighbours have freezes of their own ----
code 0 guard db-c --overdue-after 1h -- true
for name in 'db-*' db-a db-b; do code 0 freeze "$name" 1h; done
code 0 jobs
check "the row of db-c: $(<said)" grep -q '^db-c .*frozen' said
