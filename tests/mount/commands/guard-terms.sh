#!/usr/bin/env bash
# lokt guard --every, --latest and LOKT_SLOT, and how the other commands show them.
# shellcheck disable=SC2016 # the job expands its own variables
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M
unset LOKT_OWNER LOKT_AGENT_ID

# ---- LOKT_SLOT ----
slot() {
	"$LOKT" guard "$@" -- sh -c 'echo "${LOKT_SLOT-unset}"'
}
hold first b@slots=3
same "the lowest free slot" 1 "$(slot b --slots 3)"
same "a group's slots, by sorted names" "0 1 0" "$(slot c+b+a --slots 3)"
same "the only slot" 0 "$(slot one --slots 1)"
same "an outer slot does not leak" unset "$(LOKT_SLOT=7 slot x)"
code 0 status
check "the column SLOT" grep -E '^b +held .* 0 \(of 3\)$' "$T/said"
code 0 audit --name c
told "slots 0 1 0"
let_go "${first:?}"

# ---- --every ----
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

# ---- --latest ----
hold holder deploy
pids=()
for flags in "" "-q -E 0" ""; do
	# shellcheck disable=SC2086
	"$LOKT" guard deploy --latest $flags -- touch "$T/ran.${#pids[@]}" 2>"$T/err.${#pids[@]}" &
	pids+=($!)
	wait_until 5 lib_waits $! deploy || fail "it does not wait"
done
wait "${pids[0]}"
same "superseded" 2 $?
check "it says so" grep -q "with --latest has superseded this one" "$T/err.0"
wait "${pids[1]}"
same "with -q and -E" "0 " "$? $(<"$T/err.1")"
let_go "${holder:?}"
wait "${pids[2]}" || fail "the newest exits with $?"
same "only the newest ran" "$T/ran.2" "$(echo "$T"/ran.*)"

for bad in "--latest -n" "--latest -w 0" "--every 0" "--every none" "--max-time 0"; do
	# shellcheck disable=SC2086
	code 64 guard x $bad -- true
done
