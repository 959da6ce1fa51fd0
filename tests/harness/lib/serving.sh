# shellcheck shell=bash
# Starts, stops and kills the daemon. It is a part of ../lib.sh.

# with_library NAME…: from here on loktfs runs with lokt-NAME.so, which does as the file $T/NAME says: see NAME.c.
with_library() {
	local name plans='' libraries=''
	for name; do
		[ -f "$LOKT_BUILD/lokt-$name.so" ] || fail "no lokt-$name.so"
		plans+="LOKT_${name^^}='$T/$name' "
		libraries+=$LOKT_BUILD/lokt-$name.so:
	done
	printf '#!/bin/sh\nexport %s\nexec "%s" "$@"\n' \
		"${plans}LD_PRELOAD='$libraries$LD_PRELOAD'" "$LOKTFS" >"$T/loktfs"
	chmod +x "$T/loktfs"
	LOKTFS=$T/loktfs
}

# dying WHAT SIDE COUNT [AGAIN]: when the server is to die; see dying.c.
dying() {
	printf '%s %s %05d %05d\n' "$1" "$2" "$3" "${4:-0}" 1<>"$T/dying"
}

# mounted: something is mounted at $M.
mounted() {
	[[ $(</proc/self/mountinfo) = *" $M "* ]]
}

# is_uutils PROGRAM: PROGRAM is from uutils, not from GNU. Before 0.1, its --version lacks the word "uutils".
is_uutils() {
	[[ $("$1" --version) = *@(uutils|\ 0.0.)* ]]
}

# tail_repeats: tail(1) starts again when audit.jsonl shrinks. That of uutils follows only if it polls, and
# ---disable-inotify asks for that in a way that GNU's tail accepts too.
tail_repeats() {
	is_uutils tail
}

# read_all: copies standard input with read(2). The cat of uutils uses splice(2), which stops at the file's size.
read_all() {
	dd bs=128K status=none
}

# reads_at_end PID: it has a file of the mount open, and is behind its beginning there.
reads_at_end() {
	local fd
	for fd in "/proc/$1/fd"/*; do
		[[ $(readlink "$fd") = "$M"/* ]] && grep -q '^pos:[[:space:]]*[1-9]' "/proc/$1/fdinfo/${fd##*/}" &&
			return
	done
	return 1
}

# gone PID: the process no longer exists.
gone() {
	! kill -0 "$1" 2>/dev/null || lib_unreaped "$1"
}

# lib_unreaped PID: it is a child of this shell, and has ended. In bash 5.2, a `read -t` that is held up at its start
# leaves a random signal mask. If that blocks SIGCHLD, the shell reaps no child until it waits for one.
lib_unreaped() {
	local text=''
	{ read -rd '' text <"/proc/$1/status"; } 2>/dev/null
	[[ $text = *$'State:\tZ'*$'PPid:\t'$BASHPID$'\n'*$'Threads:\t1\n'* ]]
}

# lokt_start [OPTION,…]: mounts at $M, with its state in $S; sets D. The holds that were closed meanwhile have ended then.
lokt_start() {
	lokt_launch "$@"
	vacancies_await
}

# vacancies_await: waits until a new daemon has dropped the orphans that no process has, which takes a second.
# Those whose process it cannot see look the same, and stay.
vacancies_await() {
	local searches tries text
	for ((searches = 0; searches < 20; searches++)); do
		for ((tries = 0; tries < 75; tries++)); do
			{ text=$(<"$M/status.json"); } 2>/dev/null && [[ $text = *'"kept_by":null'* ]] || return 0
			lib_nap
		done
		LOKT_MOUNT=$M "$LOKT" why '*' >/dev/null 2>&1 # waits for the end of a slow search
		lib_suspect_is_foreign || return 0
	done
}

# lib_suspect_is_foreign: the daemon has kept a hold for a process of another test, and will soon search again. A user's
# daemon may not inspect a fusermount3, and a tmux has descriptors in its socket for a moment.
lib_suspect_is_foreign() {
	local line
	line=$(grep -sE '"event":"start"|may have it' "$M/audit.jsonl" | tail -n 1)
	[[ $line =~ process\ ([0-9]+)\ may ]] || return
	case $line in
	*'pass it on'*) ! grep -qsF "$T" "/proc/${BASH_REMATCH[1]}/environ" ;;
	*) sleep 0.5 && lib_dead "${BASH_REMATCH[1]}" ;;
	esac
}

# lokt_launch [OPTION,…]: does what lokt_start does, but returns in the daemon's first second.
lokt_launch() {
	backend_prepare
	"$LOKTFS" -o "state=$S$(backend_options)${1:+,$1}" "$M" </dev/null >>"$T/daemon.log" 2>&1 ||
		fail "loktfs does not start: $(tail -n 3 "$T/daemon.log")"
	lokt_started
	wait_until 15 backend_serves || fail "the mount does not serve: $(jq .cluster "$M/status.json")"
}

declare -A lib_supervisor=() # of each server that was noted

# lokt_started: notes the daemon that serves $M by now, for the cleanup, and sets D.
lokt_started() {
	D=$(jq .daemon.pid "$M/status.json" 2>&1) || fail "no daemon.pid in status.json: $D"
	[ "$D" != null ] || fail "no daemon.pid in status.json"
	lib_supervisor[$D]=$(jq .daemon.supervisor_pid "$M/status.json")
	printf '%s\n' "${lib_supervisor[$D]}" "$D" >>"$T/daemons"
}

# lokt_die [SIGNAL]: the server dies, and another goes on; sets D.
lokt_die() {
	crash_send "${1:-KILL}" "$D" || fail "no server $D to kill"
	wait_until 5 lib_dead "$D" || fail "the server survived SIG${1:-KILL}"
	lokt_started
}

# freezable WHAT SERVER PID: the process can be stopped after the server, as in a suspend. SIGSTOP wakes it as the freezer
# does, and needs no root. A process that asks the mount now and then may be caught in a request, so it has several tries.
freezable() {
	local try stopped
	for try in {3..7}; do
		sleep "0.$try" # it goes back to its wait
		kill -STOP "$2" "$3" || fail "cannot stop the server and $1"
		wait_until 1 lib_halted "$3"
		stopped=$?
		kill -CONT "$2" "$3"
		[ $stopped != 0 ] || return 0
	done
	fail "$1 waits for a reply of the server, so it cannot be frozen"
}

# lib_halted PID: each of its threads is stopped.
lib_halted() {
	lib_stopped "$1" && ! grep -qs '^State:.[^T]' "/proc/$1"/task/*/status
}

# lokt_ended: the mount and both processes are gone. The supervisor uses the state directory a moment longer than the server.
lokt_ended() {
	! mounted && lib_dead "$D" && lib_dead "${lib_supervisor[$D]:-$D}"
}

# lokt_stop: ends the daemon as an administrator would, and waits until it is gone.
lokt_stop() {
	kill -TERM "$D" || fail "no daemon $D to stop"
	wait_until 10 lokt_ended || fail "the daemon did not end within 10 s of SIGTERM"
}

# lokt_forget: nothing remembers that $M was served, so a start with an emptied or older state directory counts as a first.
lokt_forget() {
	python3 -c 'import os, sys
for name in {"user.lokt.state", "user.lokt.progress"} & set(os.listxattr(sys.argv[1])):
    os.removexattr(sys.argv[1], name)' "$M" 2>/dev/null
	grep -slZaF "$M" /var/lib/lokt/progress.* "${XDG_STATE_HOME:-${HOME-}/.local/state}"/lokt/progress.* | xargs -0 rm -f
}

# lokt_slay: the daemon dies of SIGKILL, with everything that would bring it back; its mount stays, dead.
lokt_slay() {
	local pid pids
	[ ! -r "$M/status.json" ] || lokt_started
	mapfile -t pids < <(lib_daemons)
	kill -STOP "${pids[@]}" # each would start the other again
	kill -KILL "${pids[@]}"
	for pid in "${pids[@]}"; do
		wait_until 5 lib_dead "$pid" || fail "the daemon survived SIGKILL"
	done
}

# lokt_kill: kills the daemon as lokt_slay does, and clears its mount.
lokt_kill() {
	lokt_slay
	fusermount3 -uz "$M" 2>/dev/null || umount -l "$M" || fail "cannot clear the dead mount"
}
