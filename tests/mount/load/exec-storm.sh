#!/usr/bin/env bash
# suites: checked kernel
# Programs keep taking locks and calling exec, while others wait, lokt status and why run, and the server crashes and is
# upgraded. The mount must keep serving. The risk is a deadlock on kernels such as 6.1.170, which send the close-on-exec
# while the process holds its exec lock: see tests/platforms/vm/README.md.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
need python3 flock

ways=(posix threads mapped flock hold sqlite) pids=()
export LOKT_MOUNT=$M

# has_rounds N: each way has had so many rounds.
has_rounds() {
	local way lines
	for way in "${ways[@]}"; do
		mapfile -t lines <"$T/stop.$way" && ((${#lines[@]} >= $1)) || return
	done
}
progress() {
	wait_until 20 has_rounds "$1" || fail "the storm hangs; the server is in $(cat "/proc/$D/wchan"): $(cat "$T/errors")"
}
again_and_again() {
	until [ -e "$T/stop" ]; do
		"$@" >/dev/null || return
	done
}
look() {
	cat "$M/status.json" "$M/why" && { "$LOKT" why run/posix.lock || [ $? -lt 64 ]; }
}

lokt_start
: >"$M/run/posix.lock"
for way in "${ways[@]}"; do
	python3 -S "${lib_self%.sh}.py" "$M" "$way" "$T/stop" 2>>"$T/errors" &
	pids+=($!)
done
for beside in look "$LOKT guard job -q -- true" "flock $M/run/flock.lock true"; do
	# shellcheck disable=SC2086 # a command with its arguments
	again_and_again $beside 2>>"$T/errors" &
	pids+=($!)
done
for ((round = 1; round <= ${LOKT_ROUNDS:-4}; round++)); do
	progress $((3 * round))
	if ((round % 4)); then
		lokt_die
	else
		check "an upgrade" "$LOKTFS" --upgrade "$M"
		lokt_started
	fi
done
progress $((3 * round))
: >"$T/stop"
for pid in "${pids[@]}"; do
	wait "$pid" || fail "a program failed: $(<"$T/errors")"
done
wait_until 5 state_is job free || fail "the lock stays"
same "no close-on-exec counts as a crash" 0 "$(count '.reason == "killed"')"
