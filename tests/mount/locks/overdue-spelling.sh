#!/usr/bin/env bash
# suites: checked first
# Checks that the option overdue= may be spelled as the flag of lokt guard is, except in declared/.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start
for word in overdue overdue-after; do
	check "a hold with $word" bash -c "echo exit 0 >'$L/$word@$word=26h'"
	check "a lease with $word" bash -c "echo 1h >'$M/leases/lease-$word@$word=26h'"
	for name in "$word" "lease-$word"; do
		check "$name is watched" wait_until 5 grep -qs '"overdue_ms":93600000' "$M/jobs/$name"
	done
done

refute "both spellings" bash -c ": >'$L/x@overdue=1h,overdue-after=2h'"
check "why names both" grep -q 'overdue cannot be combined with overdue-after' "$M/why"
refute "a declaration" bash -c ": >'$M/declared/x@overdue-after=1h'"
check "why has the word" grep -q 'the terms are slots, fair and overdue$' "$M/why"
check "the advice" bash -c ": >'$M/declared/x@overdue=1h'"
refute "an unknown option" bash -c ": >'$L/x@patience=1h'"
check "why lists one spelling" grep -q 'retry, overdue, latest' "$M/why"
