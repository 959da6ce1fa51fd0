# shellcheck shell=bash
# The outer process of a test, which limits it, watches it and cleans up. It is a part of ../lib.sh.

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
