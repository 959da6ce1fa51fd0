#!/usr/bin/env bash
# suites: checked first
# A guard --latest supersedes the one that already waits, so only the newest job runs.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M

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
check "it says so" grep -q "with --latest has replaced this one" "$T/err.0"
wait "${pids[1]}"
same "with -q and -E" "0 " "$? $(<"$T/err.1")"
let_go "${holder:?}"
wait "${pids[2]}" || fail "the newest exits with $?"
same "only the newest ran" "$T/ran.2" "$(echo "$T"/ran.*)"

for bad in "--latest -n" "--latest -w 0" "--every 0" "--every none" "--max-time 0"; do
	# shellcheck disable=SC2086
	code 64 guard x $bad -- true
done
