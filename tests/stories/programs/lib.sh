# shellcheck shell=bash
# Jobs in the background that lock the file $LOCK. Source ../../harness/lib.sh first.
# A job prints "in" once it has the lock, and keeps the lock until it reads a line. The command `work` does both, also
# where its caller redirects it. A job has a name, and its output is in NAME.out in the current directory.

# Debian's programs come first, since its Python has the libraries. Its Node is too old, so the default one stays.
mkdir "$T/bin"
! type -P node >/dev/null || ln -s "$(type -P node)" "$T/bin"
PATH=$T/bin:/usr/bin:/bin:$PATH
export LOCK HOME=$T
unset "${!GIT_@}" "${!XDG_@}"
declare -A pid=()

printf '#!/bin/sh\necho in >>"$JOB.out"\nread -r _ <"$JOB.fifo"\n' >"$T/bin/work"
chmod +x "$T/bin/work"

# on_disk: the test runs in an ordinary folder, to check its own expectations.
on_disk() {
	[ -n "${LOKT_ON_DISK-}" ]
}

# mount_run: mounts Lokt, and sets R to the folder for lock files.
mount_run() {
	R=$M/run
	if on_disk; then mkdir "$R"; else lokt_start ''; fi
}

kill_server() {
	on_disk || lokt_die KILL
}

# start JOB COMMAND…
start() {
	rm -f "$1.out" "$1.fifo"
	mkfifo "$1.fifo"
	: >"$1.out"
	JOB=$PWD/$1 "${@:2}" <>"$1.fifo" >>"$1.out" 2>&1 9>&- &
	pid[$1]=$!
}

# family PID: the process and its descendants, parents first.
family() {
	local file child children
	echo "$1"
	for file in "/proc/$1"/task/*/children; do
		children=()
		read -ra children 2>/dev/null <"$file"
		for child in "${children[@]}"; do
			family "$child"
		done
	done
}

# job_fail JOB TEXT
job_fail() {
	fail "${LOCK#"$M"/}: the job '$1' $2; its output: $(<"$1.out")"
}

is_in() {
	[[ $'\n'$(<"$1.out")$'\n' = *$'\nin\n'* ]]
}

in_or_ended() {
	is_in "$1" || lib_dead "${pid[$1]}"
}

# enters JOB: it gets the lock.
enters() {
	wait_until 15 in_or_ended "$1"
	is_in "$1" || job_fail "$1" "did not get the lock"
}

# leaves JOB [CODE]: it releases the lock and exits with this code, by default 0.
leaves() {
	echo 1<>"$1.fifo"
	wait_until 15 lib_dead "${pid[$1]}" || job_fail "$1" "did not end"
	wait "${pid[$1]}"
	same "${LOCK#"$M"/}: the exit code of '$1'" "${2:-0}" $?
}

# gives_up JOB 'CODE:PATTERN': it ends without the lock, with this exit code and output.
gives_up() {
	local rc
	wait_until 15 in_or_ended "$1" || job_fail "$1" "did not give up"
	! is_in "$1" || job_fail "$1" "got a lock that is held"
	wait "${pid[$1]}"
	rc=$?
	# shellcheck disable=SC2053 # it is a pattern
	[[ $rc:$(<"$1.out") = $2 ]] || job_fail "$1" "exited with $rc, wanted '$2'"
}

# in_state JOB LETTERS: each of its processes is in one of these states of ps(1).
in_state() {
	local process stat
	for process in $(family "${pid[$1]}"); do
		read -r stat <"/proc/$process/stat" && [[ ${stat##*) } = ["$2"]* ]] || return 1
	done
}

# sleeps JOB: it is asleep without the lock.
sleeps() {
	wait_until 15 in_state "$1" SZ
	! in_or_ended "$1" || job_fail "$1" "does not wait"
}

# signal SIGNAL JOB: sends the signal to all its processes.
signal() {
	# shellcheck disable=SC2046 # a list of numbers
	kill "-$1" $(family "${pid[$2]}") 2>/dev/null
}

# resume JOB: continues children first, since fish abandons a command that it finds stopped.
resume() {
	# shellcheck disable=SC2046 # a list of numbers
	kill -CONT $(family "${pid[$1]}" | tac) 2>/dev/null
}

# try_stop JOB: a job that polls starts new processes, so a single signal can miss one. A parent that is stopped
# in vfork(2) never shows as stopped, so a failed try is undone.
try_stop() {
	signal STOP "$1"
	LOKT_TEST_PATIENCE=1 wait_until 1 in_state "$1" TZ && return
	resume "$1"
	return 1
}

# interrupt JOB: stops and continues it, as Ctrl-Z and fg do.
interrupt() {
	local try
	for try in {1..15}; do
		try_stop "$1" || continue
		resume "$1"
		return 0
	done
	job_fail "$1" "cannot be stopped"
}

# crash JOB: kills all its processes, so that none can clean up.
crash() {
	signal KILL "$1"
	wait "${pid[$1]}"
} 2>/dev/null

# lock_name: the name of $LOCK in status/.
lock_name() {
	local path=${LOCK#"$M"/}
	echo "${path//\//%2F}"
}

# shows FILTER VALUE: the status of $LOCK has this value.
shows() {
	on_disk || same "${LOCK#"$M"/}: $1 in its status" "$2" "$(status "$(lock_name)" "$1")"
}

in_queue() {
	local process
	for process in $(family "${pid[$1]}"); do
		lib_waits "$process" "$2" && return
	done
	return 1
}

# queues JOB: it waits in Lokt's queue.
queues() {
	on_disk || wait_until 15 in_queue "$1" "$(lock_name)" || job_fail "$1" "is not in the queue"
	sleeps "$1"
}

# is_free: Lokt shows no holder of $LOCK.
is_free() {
	on_disk || wait_until 5 state_is "$(lock_name)" free || fail "${LOCK#"$M"/} is still held"
}
