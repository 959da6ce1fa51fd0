#!/usr/bin/env bash
# Checks that common ways to use a lock file work in run/, although they cannot work in locks/ or leases/.
here=$(cd "$(dirname "$0")" && pwd)
. "$here/../../harness/lib.sh" || exit 1
. "$here/lib.sh"
need php zsh busybox strace
mount_run

# A PID file refuses a second run, and is replaced after a crash.
LOCK=$R/job.pid
for script in \
	'set -C; until echo $$ >"$LOCK"; do kill -0 "$(cat "$LOCK")" && exit 9; rm "$LOCK"; done; work' \
	'[ -s "$LOCK" ] && [ -d "/proc/$(cat "$LOCK")" ] && exit 9; echo $$ >"$LOCK" && work'; do
	start first sh -c "$script"
	enters first
	kill_server
	start second sh -c "$script"
	gives_up second '9:*'
	crash first
	start third sh -c "$script"
	enters third
	same "the PID file" "${pid[third]}" "$(<"$LOCK")"
	leaves third
	rm "$LOCK"
done

# The first process of a container writes 1. That is not a TTL: the file outlasts a later lease of one second.
(set -C && echo 1 >"$R/container.pid") || fail "cannot create the PID file"
if ! on_disk; then
	echo 1 >"$M/leases/clock" || fail "no lease"
	wait_until 5 state_is clock free || fail "the lease does not expire"
fi
same "the PID file of a container" 1 "$(<"$R/container.pid")"

# The holder writes its PID into the locked file, and others can read it.
LOCK=$R/job.lock
start holder bash -ec 'exec 9>"$LOCK"; flock 9; echo $$ >&9; work'
enters holder
same "the locked file" "${pid[holder]}" "$(<"$LOCK")"
shows .holder.pid "${pid[holder]}"

# Runs from cron are skipped meanwhile, without output that cron would mail.
for job in run1 run2 run3; do
	start $job flock -n -E 0 "$LOCK" work
	gives_up $job 0:
done
shows '.waiters | length' 0

traced() {
	[[ $(<trace) = *flock\(* ]]
}

# A script that ignores errors still waits: after a stop, the end of a background job, and strace attaching.
last=holder
for shell in zsh busybox; do
	command=(zsh -f)
	[ $shell = zsh ] || command=(busybox sh)
	start $shell "${command[@]}" -c 'sleep 600 & echo $! >background; exec 9>"$LOCK"; flock 9; work'
	wait_until 5 pgrep -xP "${pid[$shell]}" flock || job_fail $shell "did not start flock"
	queues $shell
	interrupt $shell
	kill "$(<background)"
	if [ "$(id -u)" = 0 ]; then
		: >trace
		strace -qq -o trace -p "$(pgrep -xP "${pid[$shell]}" flock)" &
		wait_until 5 traced || fail "strace does not see the wait"
		die TERM $!
	fi
	queues $shell
	leaves $last
	enters $shell
	last=$shell
done
leaves $last

# LOCK_UN releases the lock while the file stays open, and readers share it.
start php php -n -r '$f = fopen(getenv("LOCK"), "c"); flock($f, LOCK_EX) && flock($f, LOCK_UN) && system("work");'
enters php
is_free
check "two readers after LOCK_UN" flock -sn "$LOCK" flock -sn "$LOCK" true
leaves php

# Creating a name succeeds once, and again after its removal.
LOCK=$R/created
for script in 'mkdir "$LOCK"' 'ln -s $$ "$LOCK"' 'ln "${LOCK%/*}/job.lock" "$LOCK"' 'set -C; : >"$LOCK"'; do
	check "a free name" sh -c "$script"
	start second sh -c "$script"
	gives_up second '[12]:*File exists'
	check "its removal" rm -d "$LOCK"
done
