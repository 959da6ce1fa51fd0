#!/usr/bin/env bash
# suites: checked first
# After a job fails, guard reads the last lines from the job's output file. Checks that this feature adds no request to a
# successful run, and that a read which hangs blocks neither guard nor the lock's release.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need strace
strace -o /dev/null true 2>/dev/null || skip "strace cannot trace here"
lokt_start
export LOKT_MOUNT=$M ASAN_OPTIONS=detect_leaks=0

# traced SCRIPT STRACE-OPTION…: a watched run, whose calls are then in the file `calls`.
traced() {
	strace -f -y -o calls "${@:2}" "$LOKT" guard job --overdue-after 1h -- sh -c "$1" >job.log 2>&1
}

# The calls after the command has begun, and the mount's files in them.
later() {
	sed '1,/^[0-9 ]*execve(.*\["sh"/d' calls
}
asked() {
	later | grep -oP "\"$M/\K[^\"]*" | sort -u | xargs
}

traced 'echo fine' -e trace=%file || fail "guard fails: $(<job.log)"
success=$(asked)
refute "a success reads the records, the output or the home" grep -E "$M/jobs|/proc/self/fd/2\"|$HOME" <(later)
traced 'echo one; exit 3' -e trace=%file
same "a failure asks for the record, and that is all the difference" "$(xargs -n 1 <<<"jobs/job $success" | sort | xargs)" "$(asked)"

# ---- the reader of the file never continues ----
traced 'echo two; exit 3' -P "$T/job.log" -e trace=pread64 -e inject=pread64:signal=STOP
same "the exit code and the output" "3 two" "$? $(<job.log)"
check "the reader was given up" grep -q 'killed by SIGKILL' calls
code 0 why job
refute "the lines of an earlier run" grep -F '| one' said

# ---- the release comes first ----
traced 'echo three; exit 3' -e trace=close,pread64
check "the file is read" grep -q 'pread64(.*job.log' calls
check "the lock is closed" grep -q "close(.*$L/job" calls
refute "the lock is closed after the reading" grep "close(.*$L/job" <(sed '1,/pread64(.*job.log/d' calls)
