# shellcheck shell=bash
# Jobs under lokt guard, for the tests. Source lib.sh first.
#
# `./work NAME` is a process of a job: it writes its pid to NAME.pid and sleeps. `./deaf NAME` also ignores SIGTERM.
# `./wrap COMMAND…` runs a command as Python and Node do, without passing descriptors on.
need python3
printf '%s\n' '#!/bin/sh' 'echo $$ >"$1.new" && mv "$1.new" "$1.pid" && exec sleep 100' >work
printf '%s\n' '#!/bin/sh' 'trap "" TERM; exec ./work "$1"' >deaf
printf '%s\n' '#!/usr/bin/env python3' 'import subprocess, sys' 'subprocess.run(sys.argv[1:])' >wrap
chmod +x work deaf wrap
declare -A guards

# lib_jobs_end: kills the guards and their jobs, at the test's end.
# Some of these processes leave the test's process group. Their folder shows that a pid is still theirs.
lib_jobs_end() {
	local pid
	for pid in "${guards[@]}" $(cat ./*.pid 2>/dev/null); do
		[ "$(readlink "/proc/$pid/cwd")" != "$PWD" ] || kill -KILL "$pid"
	done 2>/dev/null
}
trap lib_jobs_end EXIT

# guard NAME ARGUMENT…: starts a guard of the lock NAME, and waits for `./work NAME`. Its messages go to NAME.err.
guard() {
	"${lib_as[@]}" "$LOKT" guard "$@" 2>"$1.err" &
	guards[$1]=$!
	works "$1"
}

# works NAME: waits until `./work NAME` has started.
works() {
	wait_until 5 test -e "$1.pid" || fail "$1 does not start: $(cat "$1.err")"
}

# returns NAME CODE: the guard of this lock exits with that code.
returns() {
	local code=0
	wait "${guards[$1]}" 2>/dev/null || code=$?
	same "the exit code of the guard of $1, which says: $(<"$1.err")" "$2" $code
}

# dead NAME: the process of `./work NAME` has ended.
dead() {
	lib_dead "$(<"$1.pid")"
}

# runs NAME: the process of `./work NAME` has not ended.
runs() {
	! dead "$1"
}

# ends NAME…: each of these processes is ended soon.
ends() {
	local name
	for name; do
		wait_until 5 dead "$name" || fail "$name still runs"
	done
}

# finish NAME: kills that process, after which the lock of this name becomes free.
finish() {
	kill -KILL "$(<"$1.pid")"
	wait_until 5 state_is "$1" free || fail "$1 is still held after its job"
}

# says NAME TEXT: the guard of this lock prints that.
says() {
	wait_until 5 grep -qF -- "$2" "$1.err" || fail "guard does not say '$2' but: $(<"$1.err")"
}

# outlasts NAME: the hold is renewed for longer than its TTL from now on, while its job runs.
outlasts() {
	local name=$1 wanted
	wanted=$(($(status "$name" .holder.renewals) + 4))
	wait_until 10 lib_renewed "$name" $wanted || fail "$name is not renewed: $(<"$name.err")"
	check "$name still runs" runs "$name"
}

# lib_renewed NAME COUNT: the hold has been renewed at least so many times.
lib_renewed() {
	[ "$(status "$1" .holder.renewals)" -ge "$2" ]
}

# next NAME: takes the lock as the next holder, and fails if `./work NAME` still runs then.
next() {
	local stat
	stat=$("$LOKT" guard "$1" -q -w 60 -- sh -c 'cat "/proc/$1/stat" 2>/dev/null || :' - "$(<"$1.pid")") ||
		fail "the next holder does not get $1"
	[[ -z $stat || $stat = *') Z '* ]] || fail "the job of $1 runs beside the next holder"
}

# outcome_is NAME OUTCOME: the hold of this name ends with this [exit, signal].
outcome_is() {
	local end=".name == \"$1\" and (.event == \"release\" or .event == \"auto-prune\")"
	wait_until 5 happened "$end" || fail "$1 has not ended"
	same "the outcome of $1" "$2" "$(events "$end" | jq -c '[.exit, .signal]')"
}

# lib_is_ours PID: the process was started with this test's mount in LOKT_MOUNT.
lib_is_ours() {
	grep -qszxF "LOKT_MOUNT=$M" "/proc/$1/environ"
}

# lib_courier_has_closed NAME: the process that waits to report this job's outcome has closed the lock. Sets `courier` to
# that process's pid.
lib_courier_has_closed() {
	for courier in $(pgrep -f -- " guard $1 "); do
		lib_is_ours "$courier" || continue
		[ -z "$(find "/proc/$courier/fd" -lname "*/locks/$1*")" ]
		return
	done
	false
}

# courier_stop NAME: sends SIGSTOP to the process that waits to report the outcome of an ended job, and sets `courier` to its
# pid. LOKT_MOUNT must be exported. This function also makes the EXIT trap kill the stopped process.
courier_stop() {
	wait_until 5 lib_courier_has_closed "$1" || fail "the courier of an ended job keeps its descriptor"
	kill -STOP "$courier"
	trap '! lib_is_ours "$courier" || kill -KILL "$courier"; lib_jobs_end' EXIT
}
