#!/usr/bin/env bash
# suites: checked first
# Checks that lokt wait and exists fail for a PID file or a mkdir lock that is in use, and that status and freeze say that they
# do not cover it.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

# on_terminal ARG…: runs lokt, which must succeed, and prints how often it gives the hint on standard error.
on_terminal() {
	script -qec "$LOKT $* >$T/out" /dev/null </dev/null >"$T/err"
	same "the code of $*" 0 $?
	refute "standard output has the hint" grep -q 'only flock' "$T/out"
	grep -c 'only flock' "$T/err"
}

need script flock
lokt_start
export LOKT_MOUNT=$M
hold job other
echo "$job" >"$M/run/job.pid"
mkdir "$M/run/job.lock"
echo $$ >"$M/run/parent.pid"

for file in run/job.pid run/job.lock run/parent.pid; do
	for command in wait exists; do
		code 1 $command $file
		told "$file is in use"
		told "why $file"
	done
	same "the JSON of exists" "" "$("$LOKT" exists $file --json 2>/dev/null)"
	for command in status freeze; do
		same "$command on a terminal" 1 "$(on_terminal $command $file)"
		same "$command with --json" 0 "$(on_terminal $command $file --json)"
		code 0 $command $file
		refute "$command gives the hint in a pipe" grep -q 'only flock' "$T/said"
	done
done

# ---- idle flock files, and a PID file whose process has ended ----
exec 8>"$M/run/open.lock" # not locked yet, and its creator runs
echo "$job" >"$M/run/named.lock"
flock "$M/run/named.lock" true
sh -c 'echo $$' >"$M/run/ended.pid"
for file in open.lock named.lock ended.pid missing.pid; do
	code 0 wait run/$file
	same "wait for $file" "" "$(<"$T/said")"
	code 3 exists run/$file
done
exec 8>&-
let_go "$job"
code 0 wait run/job.pid
same "after the job" "" "$(<"$T/said")"
