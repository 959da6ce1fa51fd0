#!/usr/bin/env bash
# suites: once
# The check of a watch comes after the grant. If the mount is slow to answer it, the hold does not expire meanwhile.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need strace
strace -o /dev/null true || skip "strace cannot trace here"
export LOKT_MOUNT=$M
lokt_start

check "a guard whose look at its record outlasts the TTL" strace -f -o trace -P "$M/jobs/x" -e trace=openat \
	-e inject=openat:delay_enter=11s "$LOKT" guard x --ttl 10s --overdue-after 1h -- touch ran
check "guard has asked for the record" grep -q jobs/x trace
check "the job has run" test -e ran
