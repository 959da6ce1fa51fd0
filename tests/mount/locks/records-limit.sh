#!/usr/bin/env bash
# suites: checked first
# At the limit max_jobs, the oldest job record without a watch is evicted. A watched record never is, and no job is
# refused.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1

lokt_start max_jobs=3
run a@overdue=1h
for name in b c b d; do
	run $name "exit 0"
done
same "the record with the oldest run goes" "a, b, d" "$(remembered)"
run e+f@overdue=1h
same "watches replace the others" "a, e, f" "$(remembered)"
run h "exit 1"
same "a job without room runs, and leaves no record" "a, e, f" "$(remembered)"
run g@overdue=1h "exit 1"
same "unless it wants a watch" "true null f" "$(record g '.wants_watch, .watch, .runs')"
run a@overdue=2h
same "a watch can still change" 7200000 "$(record a .watch.overdue_ms)"
rm "$M/jobs/e"
run g@overdue=1h
same "rm makes room" "null 3600000" "$(record g '.wants_watch, .watch.overdue_ms')"

lokt_stop
lokt_start max_jobs=1
run h "exit 0"
same "a lower limit ends no watch" "a, f, g" "$(remembered)"
