#!/usr/bin/env bash
# suites: checked first kernel
# guard finds all processes of a job, on a kernel without CONFIG_PROC_CHILDREN and while the job keeps forking.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M

lib_as=(env LD_PRELOAD="$LD_PRELOAD:$LOKT_BUILD/lokt-childless.so")
guard unlisted -- ./wrap setsid ./work unlisted
lib_as=()
code 0 unlock unlisted --force
returns unlisted 137
check "the job has ended" dead unlisted

# Each process of this job starts the next and exits. They share the referee's flock, and have no descriptor of the lock.
for _ in {1..10}; do
	rm -f runaway.pid
	guard runaway -o -- flock referee perl -e 'open(F, ">runaway.pid"); close(F); sleep(100) if fork;
		for (1 .. 100000) { exit if fork }'
	kill -KILL "$(pgrep -P "${guards[runaway]}" -x lokt-warden)"
	code 0 guard runaway -w 60 -- flock -n referee true
	returns runaway 137
done
