#!/usr/bin/env bash
# suites: checked first
# guard --no-fork becomes its command, which keeps the lock by its descriptor alone.
# shellcheck disable=SC2016 # the jobs expand their own variables
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start ttl=1h
export LOKT_MOUNT=$M

# The command waits first, so that guard has a process for its notice to get rid of.
hold holder x@slots=2,take=2
"$LOKT" guard x -F --slots 2 --take 2 -- sh -c 'echo $$ $LOKT_TOKEN $LOKT_SLOT >seen; exec sleep 600' 2>notice &
job=$!
wait_until 10 grep -q waiting notice || fail "no notice"
let_go "${holder:?}"
wait_until 10 test -s seen || fail "the command does not run"
same "pid, token and slots" "$job $(status x '.holders[0].token') 0,1" "$(<seen)"
refute "the command has a child of guard's" pgrep -P $job
code 2 guard x -F --slots 2 --try -- touch ran
code 7 guard x -F --slots 2 --try -E 7 -- touch ran
refute "a refused command runs" test -e ran
die TERM $job
wait_until 10 state_is x free || fail "the lock outlasts the command"

code 0 guard x --no-fork --ttl none -- true
code 0 guard x -F -- sh -c 'head -n 1 <&$LOKT_FD'
refute "the hold has the mount's TTL" grep -q '"ttl_ms":[1-9]' "$T/said"
code 0 guard x -F -- bash -c 'exec {LOKT_FD}>&-; "$LOKT" guard x --timeout 1m -- true'
code 0 guard x -F -- sh -c '"$LOKT" guard x --reenter --try -- true; exit'
code 5 guard failing -F -- sh -c 'exit 5'
wait_until 10 state_is failing free || fail "the lock outlasts the command"
refute "the log has an outcome" happened '.name == "failing" and .exit'
code 127 guard x -F -- ./missing
told "command not found"
code 126 guard x -F -- "$T"

for flag in --ttl=1m --on-lost=kill --grace=1m --max-time=1m --kill-after=1m --close --reenter; do
	code 64 guard x -F $flag -- true
	told "${flag%=*} needs guard to keep running beside the command"
done
