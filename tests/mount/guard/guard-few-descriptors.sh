#!/usr/bin/env bash
# suites: once
# Under any limit of open files, guard either does not start the job, or kills all of it when the lock is broken.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

# decided: the job has a child, or guard has given up.
decided() {
	[ -s child ] || gone "$guard"
}

lokt_start
export LOKT_MOUNT=$M
started=0
for ((limit = 8; started < 4; limit++)); do
	((limit < 64)) || fail "no job starts: $(<messages)"
	rm -f child
	(ulimit -Sn $limit && exec "$LOKT" guard "x$limit" -- sh -c 'ulimit -Sn 99; sleep 1000 & echo $! >child; wait') 2>messages &
	guard=$!
	wait_until 10 decided || fail "guard hangs with $limit descriptors"
	if [ -s child ]; then
		started=$((started + 1))
		code 0 unlock --force "x$limit"
		wait_until 5 lib_dead "$(<child)" || fail "the job's child survives with $limit descriptors: $(<messages)"
	fi
	! wait "$guard" || fail "guard succeeds with $limit descriptors"
done
