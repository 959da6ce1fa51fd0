#!/usr/bin/env bash
# suites: checked first
# guard first tries the lock without waiting, and prepares for a wait only if the lock is in use. That first try leaves no
# denial in the log.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need strace
strace -o /dev/null true 2>/dev/null || skip "strace cannot trace here"
lokt_start
export LOKT_MOUNT=$M

ASAN_OPTIONS=detect_leaks=0 strace -o calls "$LOKT" guard x+y -F -- true || fail "guard fails"
refute "guard starts a process or reads the log for a free lock" grep -E '^clone|audit\.jsonl' calls

# The job has the file that a waiter would have, so fuser(1) and -ef find it.
# shellcheck disable=SC2016 # the inner shell expands them
code 0 guard x -- bash -c '[ "/dev/fd/$LOKT_FD" -ef "$1" ] && readlink "/dev/fd/$LOKT_FD"' - "$L/x"
same "the path of a free lock" "$L/x" "$(<"$T/said")"

hold holder y
"$LOKT" guard x+y -- true 2>notice &
waiter=$!
wait_until 10 grep -q waiting notice || fail "no notice"
wait_until 10 eval '! pgrep -P "$(pgrep -P $waiter)" >/dev/null' || fail "the copy that has printed the notice stays"
let_go "${holder:?}"
wait $waiter || fail "the waiter fails"
same "denials" 0 "$(count '.event == "deny"')"
code 2 guard x --try -- "$LOKT" guard x --try -- true
same "denials of one --try" 1 "$(count '.event == "deny"')"
