#!/usr/bin/env bash
# flock(1) with each of its flags, on a file in run/.
here=$(cd "$(dirname "$0")" && pwd)
. "$here/../../harness/lib.sh" || exit 1
. "$here/lib.sh"
mount_run
LOCK=$R/job.lock

# gives 'CODE:PATTERN' ARGUMENT…: flock exits with this code and output.
gives() {
	local out
	out=$(flock "${@:2}" 2>&1)
	out=$?:$out
	# shellcheck disable=SC2053 # it is a pattern
	[[ $out = $1 ]] || fail "flock ${*:2}: wanted '$1', got '$out'"
}

# A free lock: the command runs, and its exit code is passed on.
for flag in -s --shared -x -e --exclusive -u --unlock -n --nb --nonblock -w60 --wait=60 --timeout=60 -w0 \
	-E9 --conflict-exit-code=9 -o --close -F --no-fork; do
	gives 7:ran "$flag" "$LOCK" -c 'echo ran; exit 7'
done
gives '0:*getting lock took*' --verbose "$LOCK" --command true
gives '66:*No such file*' "$R/missing/job.lock" true

# A held lock: -n and -w give up silently.
start holder flock "$LOCK" work
enters holder
for flag in -n -w0 -w0.05; do
	gives 1: "$flag" "$LOCK" echo ran
	gives 9: "$flag" -s -E 9 "$LOCK" echo ran
done
gives '1:*failed to get lock' --verbose -n "$LOCK" true
gives '1:*timeout while waiting*' --verbose -w 0.05 "$LOCK" true
gives 0: -u "$LOCK" true # another open file cannot release it
gives 1: -n "$LOCK" true

# Each way to wait outlasts a stop and the server. The lock passes on when its holder is killed.
for flag in -s -x -w600 -o -F; do
	start "waiter$flag" flock "$flag" "$LOCK" work
	queues "waiter$flag"
	interrupt "waiter$flag"
	queues "waiter$flag"
	kill_server
	queues "waiter$flag"
	crash "${last:-holder}"
	last=waiter$flag
	enters "$last"
	shows .holder.pid "${pid[$last]}"
done
leaves "$last"

# -s: readers share the lock, and a writer waits for the last one.
for job in reader1 reader2; do
	start $job flock -s "$LOCK" work
	enters $job
done
shows '.holders | length' 2
start writer flock -x "$LOCK" work
queues writer
on_disk || gives 1: -sn "$LOCK" true # on a disk, new readers can starve the writer
leaves reader1
queues writer
leaves reader2
enters writer

# Waiters get the lock in their order of arrival, which a disk does not promise.
order=(first second third)
! on_disk || order=(first)
for job in "${order[@]}"; do
	start "$job" flock "$LOCK" work
	queues "$job"
done
kill_server
leaves writer
for job in "${order[@]}"; do
	enters "$job"
	leaves "$job"
done

# The command inherits the lock and keeps it after flock is killed, except with -o.
for flag in -x -o; do
	start holder flock $flag "$LOCK" work
	enters holder
	die KILL "${pid[holder]}"
	if [ $flag = -o ]; then gives 0: -n "$LOCK" true; else gives 1: -n "$LOCK" true; fi
	echo 1<>holder.fifo
	gives 0: -w 60 "$LOCK" true
done

# A descriptor: the lock outlives flock, converts both ways, and ends with -u or the close.
exec 9>"$LOCK"
gives 0: -s 9
shows .holder.pid $$
gives 0: -sn "$LOCK" true
gives 0: -xn 9
gives 1: -sn "$LOCK" true
gives 0: -s 9
gives 0: -sn "$LOCK" true
gives 1: -xn "$LOCK" true
gives 0: -u 9
gives 0: -xn "$LOCK" true
gives 0: 9
exec 9>&-
gives 0: -xn "$LOCK" true

# A script that locks itself, and a folder, which the kernel locks without Lokt.
printf '#!/bin/sh\nexec flock -n "$0" work\n' >"$R/script"
mkdir "$R/folder"
start script sh "$R/script"
start folder flock "$R/folder" work
for job in script folder; do
	enters $job
	kill_server
	gives 1: -n "$R/$job" true
	leaves $job
	gives 0: -n "$R/$job" true
done
