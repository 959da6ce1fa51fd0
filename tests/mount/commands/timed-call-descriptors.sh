#!/usr/bin/env bash
# suites: checked first
# A child that is stuck in a mount keeps none of its parent's locks.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
need pgrep

# Sets $child to the child of $parent, and succeeds if that child waits for a mount's answer.
child_is_stuck() {
	child=$(pgrep -P "$parent") && grep -qs 'request_wait\|fuse' "/proc/$child/wchan"
}

mkdir stuck
M=$T/stuck S=$T/stuck.state lokt_start
stuck=$D
lokt_start
kill -STOP "$stuck"
for command in jobs doctor; do
	"$LOKT" $command --mount "$T/stuck" 3>"$L/low" 200>"$L/high" <"$L/input" >"$L/output" 2>"$L/errors" &
	parent=$!
	wait_until 5 child_is_stuck || fail "$command has no child in the mount"
	die KILL $parent
	for name in low high input output errors; do
		wait_until 5 state_is $name free || fail "the child of $command keeps $name"
	done
	refute "the child of $command is not stuck" lib_dead "$child"
done

code 0 jobs --mount /dev/fd/7 7<"$M"
