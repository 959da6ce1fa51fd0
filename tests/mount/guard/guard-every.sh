#!/usr/bin/env bash
# suites: checked first
# guard --every starts a cooldown. The other commands show the cooldown, and unlock --force clears it.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M
unset LOKT_OWNER LOKT_AGENT_ID

code 0 guard job --every 1h --owner ada -- true
code 2 guard job --every 1h -n -- true
told "job is in a cooldown (last run by ada "
code 0 guard job --every 1h -n -q -E 0 -- echo ran
same "a quiet refusal" "" "$(<"$T/said")"
"$LOKT" guard job --every 1h --owner bob -- echo ran >"$T/out" 2>"$T/err" &
waiter=$!
wait_until 5 lib_waits $waiter job || fail "it does not wait"
for command in status "status job" "why job"; do
	# shellcheck disable=SC2086
	code 0 $command
	told "in a cooldown (last run by ada "
done
told "takes it and runs the command"
told "clears the cooldown"
code 0 top
check "top" grep -E '^job +cooldown ' "$T/said"
code 0 guard job -n -- true
code 3 unlock job
code 0 unlock job --force
told "cleared: job was in a cooldown"
wait $waiter
same "the waiter runs" "0 ran" "$? $(<"$T/out")"
wait_until 5 state_is job free || fail "it is still held"
code 0 unlock job --force --json
told '"released":[],"cooldown_cleared":true'
code 3 unlock job --force
code 0 audit --name job
check "the log" grep -E 'cooldown-break +job +bob .* by ' "$T/said"
