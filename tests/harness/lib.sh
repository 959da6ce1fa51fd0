# shellcheck shell=bash
# The harness of the tests on a real mount. A test is a bash script that begins with
#
#	. "$(dirname "$0")/../../harness/lib.sh" || exit 1
#
# It then runs in a process group of its own, under a time limit, with
#
#	$T    a private directory, gone afterwards      $M    the mount point in it
#	$S    the state directory in it                 $L    $M/locks
#	$LOKTFS $LOKT $TRY $CROWD                       the programs of the build
#	$D    the server's process id, after lokt_start
#	$HOME an empty folder in $T
#	$MANUAL   the reader of the manual pages; its first lines say how to call it
#
# and the functions below, which ./index lists. Whatever way it ends, its processes are killed (its own process
# group alone), its mounts are taken down and its daemon is gone; after a failure the ends of the
# daemon's messages and of the log are printed. A crash, a sanitizer's report or an unknown command
# fails the test too; see crash-lib.sh. Exit: 0 passed · 1 failed · 77 skipped.
#
# From outside: LOKT_BUILD, the build directory (build/ in the tree when unset); LOKT_TEST_LIMIT,
# seconds a test may take (900); LOKT_TEST_PATIENCE, how many times longer it waits for what is to come
# (3); LOKT_TEST_KEEP=1 keeps $T, and prints its path; LOKT_BACKEND=cluster, see backend-lib.sh.
# `bash -x SCRIPT` traces the test.

[[ $- != *x* ]] || { set +x && export LOKT_TEST_TRACE=1; } # the trace begins again at the end of this file
set -u
export LC_ALL=C
umask 022 # the tests expect these modes, and other users must be able to read their files

lib_tree=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
LOKT_BUILD=$(cd "${LOKT_BUILD:-$lib_tree/build}" && pwd) || exit 1
LOKTFS=$LOKT_BUILD/loktfs
LOKT=$LOKT_BUILD/lokt
TRY=$LOKT_BUILD/lokt-try
CROWD=$LOKT_BUILD/lokt-crowd
MANUAL=$lib_tree/tests/harness/helpers/manual
export LOKT_BUILD LOKTFS LOKT TRY CROWD MANUAL
# tools/deps unpacks the programs that the machine lacks. An ordinary user's PATH has no sbin.
export UNPACKED=$lib_tree/.cache/root
[[ $PATH = *"$lib_tree/.cache/bin"* ]] || PATH+=:/usr/sbin:/sbin:$lib_tree/.cache/bin
[ ! -d "$UNPACKED/usr/share/terminfo" ] || export TERMINFO_DIRS=:$UNPACKED/usr/share/terminfo
# An unpacked git would run its subcommands from /usr/lib/git-core.
if [ -d "$UNPACKED/usr/lib/git-core" ] && [ "$(type -P git)" -ef "$UNPACKED/usr/bin/git" ]; then
	export GIT_EXEC_PATH=$UNPACKED/usr/lib/git-core
fi

. "$lib_tree/tests/harness/crash-lib.sh" || exit 1

# ---- the outer process: limits, watches and cleans up ----

# lib_nap: waits 20 ms. Starting sleep(1) alone would cost 5 ms of CPU time.
lib_nap() {
	read -rt 0.02 <>"$T/never"
	return 0
}

# lib_mounts: prints every mount below $T, the newest first. A blank is \040, as in mountinfo.
lib_mounts() {
	awk -v t="$T/" 'index($5, t) == 1 { print $5 }' /proc/self/mountinfo | sort -r
}

# lib_dead PID: the process has ended, though it may not be reaped yet.
lib_dead() {
	local stat
	{ stat=$(<"/proc/$1/stat"); } 2>/dev/null || return 0
	[[ ${stat##*) } == Z* ]]
}

# lib_daemons: prints every process that lokt_start noted and that still serves below $T.
lib_daemons() {
	local pid words tries
	[ -f "$T/daemons" ] || return 0
	while read -r pid; do
		# A process has no command line during an exec, and the supervisor execs just after an upgrade has returned.
		for ((tries = 0; tries < 100; tries++)); do
			words=()
			{ mapfile -d '' words <"/proc/$pid/cmdline"; } 2>/dev/null
			if [ ${#words[@]} -gt 0 ] || lib_dead "$pid"; then break; fi
			sleep 0.02
		done
		[[ ${words[*]} = *"$T/"* ]] && echo "$pid"
	done < <(sort -u "$T/daemons")
}

# lib_stopped PID: the process is stopped. Send SIGCONT only to such a process. The leak sanitizer stops an exiting
# process by ptrace(2). SIGCONT would take that stop away, and the sanitizer would wait for ever.
lib_stopped() {
	grep -q '^State:.T (stopped)' "/proc/$1/status" 2>/dev/null
}

# Takes everything away that the test left; fails when a daemon did not end by itself.
lib_clean() {
	local mount pid tries rc=0
	kill -KILL -- "-$lib_inner" 2>/dev/null
	# Also wait for servers that the test started without lokt_start, since a server reports its leaks only as it exits.
	grep -lsx loktfs /proc/[0-9]*/comm | cut -d / -f 3 >>"$T/daemons"
	for pid in $(lib_daemons); do # a stopped one would hold up what follows
		! lib_stopped "$pid" || kill -CONT "$pid" 2>/dev/null
	done
	while IFS= read -r mount; do
		printf -v mount %b "${mount//\\/\\0}"
		umount "$mount" 2>/dev/null || fusermount3 -uz "$mount" 2>/dev/null ||
			umount -l "$mount"
		rmdir "$mount" 2>/dev/null # also ends its copies in mount namespaces that began meanwhile
	done < <(lib_mounts)
	for ((tries = 0; tries < 1000; tries++)); do
		[ -z "$(lib_daemons)" ] && break
		lib_nap
	done
	for pid in $(lib_daemons); do
		echo "the daemon ($pid) outlived its mount"
		kill -KILL "$pid"
		rc=1
	done
	[ ! -f "$T/backend.pid" ] || kill -KILL "$(<"$T/backend.pid")" 2>/dev/null
	return $rc
}

# What a reader of a failure wants to see.
lib_post_mortem() {
	local file
	echo "--- the daemon's messages"
	tail -qn 20 "$T/daemon.log" "$LOKT_CRASHLOG/syslog" 2>/dev/null
	echo "--- the end of the log"
	for file in $(lib_stored); do
		cat "$file"
	done 2>/dev/null | tail -n 12 | cut -c 1-400
}

# Skips the test if /dev/fuse cannot be opened.
lib_need_fuse() {
	local error
	error=$({ : </dev/fuse && : >>/dev/fuse; } 2>&1) && return
	echo "SKIP: cannot open /dev/fuse: ${error##*: }"
	exit 77
}

# lib_memory_prefer: sets TMPDIR to a tmpfs below which this user may mount, if there is one. A script asks for that with
# LOKT_TEST_IN_MEMORY=1. Since Ubuntu 25.04, AppArmor forbids a user's mounts below /dev/shm.
lib_memory_prefer() {
	local folder=/run/user/$EUID
	[ "$EUID" != 0 ] || folder=/dev/shm
	# Docker mounts /dev/shm with noexec, and each test loads a library from its folder.
	[ ! -w "$folder" ] || grep -q " $folder tmpfs [^ ]*noexec" /proc/mounts || export TMPDIR=$folder
}

# Runs the test once more, inside; never returns.
lib_outer() {
	local limit=${LOKT_TEST_LIMIT:-900} rc post_mortem=''
	T=$(mktemp -d "${TMPDIR:-/tmp}/lokt-test.XXXXXX") || exit 1
	chmod 755 "$T"
	S=$T/s
	mkdir "$T/m" "$S"
	mkfifo -m 600 "$T/never"
	crashlog_begin "$T/.crashlog" || exit 1
	# A command in the background ignores two signals, and the timeout of uutils would pass that on.
	(trap - INT QUIT && LOKT_TEST_DIR=$T exec timeout -k 5 "$limit" bash "$0" "$@") </dev/null &
	lib_inner=$!
	trap 'kill -TERM "$lib_inner" 2>/dev/null' INT TERM HUP
	wait "$lib_inner"
	rc=$?
	while kill -0 "$lib_inner" 2>/dev/null; do # the wait was interrupted
		wait "$lib_inner"
		rc=$?
	done
	trap '' PIPE # a reader such as head(1) may be gone, and the mounts must still end
	[ $rc -ne 124 ] && [ $rc -ne 137 ] || echo "FAIL: not done after $limit s"
	[ ! -e "$T/failed" ] || { cat "$T/failed"; rc=1; }
	[ $rc -eq 0 ] || [ $rc -eq 77 ] || post_mortem=$(lib_post_mortem) # before the cleanup adds to the log
	lib_clean || rc=1
	crashlog_check || rc=1
	[ $rc -eq 0 ] || [ $rc -eq 77 ] || echo "${post_mortem:-$(lib_post_mortem)}"
	unset LD_PRELOAD
	if [ -n "${LOKT_TEST_KEEP-}" ]; then
		echo "The test's files are in $T"
	else
		rm -rf "$T" 2>/dev/null || { chmod -R u+rwX "$T" && rm -rf "$T"; }
	fi
	exit $rc
}

# lib_stored: prints the stored log files, oldest first. They are those that begin with a whole line of a log.
lib_stored() {
	local file line
	find "$S" -type f 2>/dev/null | while read -r file; do
		line=
		{ IFS= read -r line <"$file"; } 2>/dev/null
		[[ ! $line =~ ^\{\"seq\":([0-9]+),.*,\"h\":\"[0-9a-f]{64}\"\}$ ]] || echo "${BASH_REMATCH[1]} $file"
	done | sort -n | cut -d' ' -f2-
}

T=${LOKT_TEST_DIR-}
if [ -z "$T" ]; then
	lib_need_fuse
	[ -z "${LOKT_TEST_IN_MEMORY-}" ] || lib_memory_prefer
	lib_outer "$@"
fi
M=$T/m
S=$T/s
L=$M/locks
# shellcheck disable=SC2034 # for the scripts
lib_self=$(realpath "$0")
cd "$T" || exit 1
export HOME=$T/.home # guard keeps the last lines of a failed job there
mkdir -p "$HOME"
# The harness of a test inside a test (a script that starts scripts) is its own again.
unset LOKT_TEST_DIR

# ---- saying what should be ----

# fail TEXT…: fails the test, even from a subshell. The message begins with the file and line of each caller outside lib.sh.
fail() {
	local i where=''
	for ((i = ${#BASH_SOURCE[@]} - 1; i > 0; i--)); do
		[[ ${BASH_SOURCE[i]} = */harness/lib.sh ]] || where+="${BASH_SOURCE[i]##*/}:${BASH_LINENO[i - 1]}: "
	done
	echo "${where}FAIL: $*" >>"$T/failed" # lib_outer prints it, since the caller may capture or discard standard output
	exit 1
}

# skip TEXT…: the machine lacks something that the test needs.
skip() {
	echo "SKIP: $*"
	exit 77
}

# need PROGRAM…: skips unless all are there. An etcd must also be new enough.
need() {
	local program
	for program in "$@"; do
		type -P "$program" >/dev/null || skip "no $program here"
		[[ ${program##*/} != etcd || ! $("$program" --version) =~ etcd\ Version:\ (3\.[0-3]\.[0-9]+) ]] ||
			skip "etcd ${BASH_REMATCH[1]} is too old; Lokt needs 3.4"
	done
}

# is_root: the test runs as root.
is_root() {
	[ "$EUID" = 0 ]
}

# may_trace: the test has CAP_SYS_PTRACE, so it and its daemon can inspect other users' processes. Docker's root cannot.
may_trace() {
	((0x$(sed -n 's/^CapEff:\s*//p' /proc/self/status) >> 19 & 1))
}

# for_others [OPTIONS]: prints them, and allow_other for root. Only root's test can be another user, and use that option.
for_others() {
	if is_root; then echo "${1:+$1,}allow_other"; else echo "${1-}"; fi
}

# own_mounts: starts the test once more in a mount namespace of its own, or skips it where there is none.
# What other tests have mounted comes along, and would last here after their end: it is taken away.
own_mounts() {
	[ "$(id -u)" = 0 ] || skip "a mount namespace needs root"
	if [ -z "${LOKT_UNSHARED-}" ]; then
		unshare -m --propagation private true 2>/dev/null || skip "no mount namespaces here"
		LOKT_UNSHARED=1 LOKT_TEST_DIR=$T exec unshare -m --propagation private bash "$lib_self"
	fi
	[ "$(readlink /proc/self/ns/mnt)" != "$(readlink "/proc/$PPID/ns/mnt")" ] ||
		fail "this is not a namespace of its own"
	umount -l -a -t fuse.loktfs
}

# own_pids [COMMAND…]: starts the test once more, through the command, in a pid namespace of its own, or skips it.
own_pids() {
	local code
	if [ -z "${LOKT_UNSHARED-}" ]; then
		unshare --pid --fork --mount-proc true 2>/dev/null || skip "no pid namespaces here"
		LOKT_UNSHARED=1 LOKT_TEST_DIR=$T unshare --pid --kill-child --mount-proc "$@" bash "$lib_self"
		code=$?
		rm -f "$T/daemons" # these pids mean nothing here
		exit $code
	fi
	umount -l -a -t fuse.loktfs
}

# flights shared|exclusive [visible]: starts the test once more when nobody else needs otherwise. A descriptor that is on
# its way through a socket, whosever, might be of any hold to a daemon that looks for who outlived its mount
# (fs/orphans/fd_scan.c): tests of that are shared, and those with descriptors on their way have the time for themselves.
# Other programs of the machine pass descriptors too. So root's test also gets a pid namespace, unless it needs them visible.
flights() {
	[ -n "${LOKT_FLIGHTS-}" ] || LOKT_FLIGHTS=1 LOKT_TEST_DIR=$T exec flock -o "--$1" "$LOKT_BUILD" bash "$lib_self"
	[ -n "${2-}${LOKT_NO_PTRACE-}" ] || ! unshare --pid --fork --mount-proc true 2>/dev/null || own_pids env
}

# check DESCRIPTION COMMAND…: the command succeeds.
check() {
	local what=$1 out
	shift
	out=$("$@" 2>&1) || fail "$what
    command: $*
    said: $out"
}

# refute DESCRIPTION COMMAND…: the command runs, and fails. A grep must find no match: an error, such as a missing file, is not enough.
refute() {
	local what=$1 out rc
	shift
	out=$("$@" 2>&1)
	rc=$?
	[ $rc -ne 0 ] || fail "$what
    command succeeded: $*
    said: $out"
	[ $rc -lt 126 ] || fail "cannot run: $*"
	[[ $1 != grep || $rc = 1 ]] || fail "$what
    grep cannot search: $*
    said: $out"
}

# same DESCRIPTION WANTED GOT: fails the test unless the two texts are equal.
same() {
	[ "$2" = "$3" ] || fail "$1
    wanted: $2
    got:    $3"
}

# keeps_exits: the kernel still reports how a process ended after its parent has reaped it, as Linux does from 6.15 on.
keeps_exits() {
	printf '6.15\n%s\n' "$(</proc/sys/kernel/osrelease)" | sort -CV
}

# same_end DESCRIPTION WANTED GOT: same, for texts with the reason of a prune. Without keeps_exits, "unknown" may stand
# for "exited" and for "killed" with its signal.
same_end() {
	local blur='s/killed( [0-9]+)?|exited/unknown/g; s/ null//g; s/ +/ /g; s/ $//'
	[[ $3 = *unknown* ]] && ! keeps_exits && [ "$(sed -E "$blur" <<<"$2")" = "$(sed -E "$blur" <<<"$3")" ] || same "$@"
}

# within DESCRIPTION LOW HIGH NUMBER: fails the test unless the number is in this range, ends included.
within() {
	(($2 <= $4 && $4 <= $3)) || fail "$1: $4 is not within $2..$3"
}

# expect 'VERB RESULT' STEP…: runs lokt-try; the last line that it prints begins with these words.
expect() {
	local want=$1 got
	shift
	got=$("$TRY" "$@" 2>&1)
	got=${got##*$'\n'}
	case $got in
	"$want" | "$want "*) ;;
	*) fail "wanted '$want', got '$got'
    from: lokt-try $*" ;;
	esac
}

# code WANTED ARG…: lokt exits with this code; its output is in $T/said.
code() {
	local want=$1 got
	shift
	"$LOKT" "$@" >"$T/said" 2>&1
	got=$?
	[ "$got" = "$want" ] || fail "wanted exit code $want, got $got: lokt $* said: $(<"$T/said")"
}

# told TEXT: the output of lokt contains this.
told() {
	[[ $(<"$T/said") = *"$1"* ]] || fail "it does not say '$1' but: $(<"$T/said")"
}

# wait_until SECONDS COMMAND…: tries until the command succeeds; false when the time is over. It is counted
# in tries, fifty a second: while the machine stands still, none of it passes.
wait_until() {
	local tries=$(($1 * 50 * ${LOKT_TEST_PATIENCE:-3}))
	shift
	until "$@" >/dev/null 2>&1; do
		((tries-- > 0)) || return 1
		lib_nap
	done
}

# now_ms: prints the time in milliseconds.
now_ms() {
	echo $((${EPOCHREALTIME/[.,]/} / 1000))
}

# ---- the daemon ----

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

# ---- holders and waiters in the background ----

declare -A lib_out=()
lib_count=0
lib_as=() # what makes somebody else of the processes of take; see others.sh

# take VAR SPEC [FLAGS]: opens locks/SPEC in the background, with lokt-try's FLAGS (rw). VAR gets the
# process id; `said $VAR` shows what came of it; once it holds, it keeps the lock until let_go. The
# script's own locks, descriptors 3 to 9, are not inherited. Between close and exit it waits for the
# daemon: close(2) returns before that hears of it, and what it then sees might be "exited".
take() {
	local -n lib_var=$1
	lib_count=$((lib_count + 1))
	: >"$T/out.$lib_count" # an earlier subshell may have left its answer there
	"${lib_as[@]}" "$TRY" "open:${3:-rw}:$L/$2" pause close "settle:$M" >"$T/out.$lib_count" 2>&1 \
		3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- &
	lib_var=$!
	lib_out[$lib_var]=$T/out.$lib_count
}

# hold VAR SPEC [FLAGS]: take, and wait until it holds.
hold() {
	take "$@"
	lib_granted "${!1}"
}

# queue VAR SPEC [FLAGS]: take, and wait until it stands in the queue (a group in that of each name).
queue() {
	take "$@"
	wait_until 5 lib_waits "${!1}" "${2%%[@+]*}" || fail "'$2' does not wait: $(said "${!1}")"
}

# granted PID…: each is granted within five seconds.
granted() {
	local pid
	for pid in "$@"; do
		lib_granted "$pid"
	done
}

# lib_granted PID: granted, for one process.
lib_granted() {
	wait_until 5 lib_opened "$1" OK || fail "not granted: $(said "$1")"
}

# lib_opened PID [RESULT]: a process started by take has its answer, which is this result.
lib_opened() {
	[[ $(<"${lib_out[$1]}") = "open ${2-}"* ]]
}

# lib_waits PID NAME: the process is in the queue of this lock.
lib_waits() {
	local text
	text=$(<"$M/status/$2.json")
	text=${text//[[:space:]]/}
	text=${text#*\"waiters\":[}
	[[ ${text%\"freeze\":*} =~ \"pid\":$1[,\}] ]]
}

# said PID: what a process of take printed.
said() {
	cat "${lib_out[$1]}"
}

# refused PID ERRNO: a process of take got this error, within five seconds.
refused() {
	wait_until 5 lib_opened "$1" || fail "neither granted nor refused"
	case $(said "$1") in
	"open $2 "*) ;;
	*) fail "wanted $2, got: $(said "$1")" ;;
	esac
}

# let_go PID…: each closes its descriptor and ends.
let_go() {
	local pid
	for pid in "$@"; do
		kill -USR1 "$pid"
		wait "$pid" || fail "the holder ended badly: $(said "$pid")"
	done
}

# die SIGNAL PID: kills one of the test's own processes and waits for its end.
die() {
	kill "-$1" "$2"
	wait "$2" 2>/dev/null
	return 0
}

# log_settle: after `$CROWD churn` on one host, waits until the log has stopped changing. While the server syncs an older
# log file, it puts off starting the next file and deleting the oldest. Any later request may then cause both, even a read.
log_settle() {
	wait_until 5 eval '! grep -q "\"own-" "$M/status.json"' || fail "the crowd's locks stay held"
	# The server syncs the whole log before it answers a change of a freeze.
	echo 1h >"$M/freezes/settle" && rm "$M/freezes/settle" || fail "cannot sync the log"
	: <"$M/status.json" # if a new file is due, the server starts it before it answers this open
}

# log_grow PROCESSES TIMES: each process takes and releases a lock TIMES times. Then waits as log_settle does.
log_grow() {
	check "the log grows" "$CROWD" churn "$1" "$2" "$L"
	log_settle
}

# ---- looking ----

# status NAME FILTER [JQ-OPTION…]: of status/NAME.json, what the filter says.
status() {
	jq -r "${@:3}" "$2" "$M/status/$1.json"
}

# jq ARGUMENT…: runs jq(1), or lokt-try for a single member. The real jq takes 25 ms to start.
jq() {
	local step=member
	if [ "${1-}" = -r ]; then
		step=raw
		set -- "${@:2}" # -r is put back below
	fi
	if [ $# -gt 2 ] || [[ ! ${1-} =~ ^(\.[a-z_]+)+$ ]]; then
		[ $step = member ] || set -- -r "$@"
		if [[ " $* " =~ \ -[a-z]*e[a-z]*\  ]]; then lib_jq_e "$@"; else command jq "$@"; fi
	elif [ $# = 2 ]; then
		"$TRY" "$step:$1" <"$2"
	else
		"$TRY" "$step:$1"
	fi
}

# lib_jq_e ARGUMENT…: jq with -e. It fails on an empty input, where jq 1.6 succeeds.
lib_jq_e() {
	local out rc=0
	out=$(command jq "$@") || rc=$?
	[ -n "$out" ] || return $((rc ? rc : 4))
	printf '%s\n' "$out"
	return $rc
}

# state_is NAME STATE: the lock is in this state, such as free.
state_is() {
	local text
	text=$(<"$M/status/$1.json")
	[[ ${text//[[:space:]]/} = *"\"state\":\"$2\""* ]]
}

# events FILTER [JQ-OPTION…]: the lines of the audit log for which the filter is true.
events() {
	jq -c "${@:2}" "select($1)" "$M/audit.jsonl"
}

# count FILTER [JQ-OPTION…]: how many those are.
count() {
	events "$@" | wc -l
}

# happened FILTER [JQ-OPTION…]: there is such an event.
happened() {
	[ "$(count "$@")" -gt 0 ]
}

# stored_log: the log as it lies in $S, for when the daemon is gone.
stored_log() {
	local file
	for file in $(lib_stored); do
		cat "$file"
	done
}

# verify_chain FILE [FIRST]: every line's h is the SHA-256 of prev and the line without its h, every
# prev is the h before, and seq counts up by one. The first prev is FIRST (GENESIS), '*' for any.
verify_chain() {
	local dir=$T/chain.$BASHPID bad
	mkdir "$dir"
	bad=$(awk -v dir="$dir" -v before="${2:-GENESIS}" '
		{ tail = substr($0, length($0) - 71) }
		substr(tail, 1, 6) != ",\"h\":\"" || substr(tail, 71) != "\"}" {
			print "line " NR " does not end with h: " $0
			exit
		}
		{ h = substr(tail, 7, 64); body = substr($0, 1, length($0) - 72) "}" }
		!match(body, /,"prev":"[0-9a-fGENSI]*"}$/) {
			print "line " NR " has no prev before its h: " $0
			exit
		}
		{ prev = substr(body, RSTART + 9, RLENGTH - 11) }
		before != "*" && prev != before {
			print "line " NR ": prev is not the h before: " $0
			exit
		}
		!match($0, /^\{"seq":[0-9]+,/) {
			print "line " NR " does not begin with seq: " $0
			exit
		}
		{ seq = substr($0, 8, RLENGTH - 8) + 0 }
		NR > 1 && seq != last + 1 {
			print "line " NR ": seq is not one more than " last ": " $0
			exit
		}
		{
			before = h
			last = seq
			file = sprintf("%s/%08d", dir, NR)
			printf "%s%s", prev, body >file
			close(file)
			print h "  " file >(dir "/sums")
		}
	' "$1")
	[ -z "$bad" ] || fail "the chain of $1: $bad"
	[ -s "$dir/sums" ] || fail "the chain of $1: there are no lines"
	bad=$(sha256sum --check --quiet "$dir/sums" 2>&1 | head -n 1)
	[ -z "$bad" ] || fail "the chain of $1: line $((10#$(basename "${bad%%:*}"))) was changed"
	rm -rf "$dir"
}

. "$lib_tree/tests/harness/backend-lib.sh" || exit 1

# The trace has a descriptor of its own, since tests compare what commands write to standard error.
if [ -n "${LOKT_TEST_TRACE-}" ]; then
	exec {BASH_XTRACEFD}>&2
	PS4='+${BASH_SOURCE[0]##*/}:$LINENO: '
	set -x
fi
