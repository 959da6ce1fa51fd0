# shellcheck shell=bash
# Says what should be, and what a test needs of the machine. It is a part of ../lib.sh.

# fail TEXT…: fails the test, even from a subshell. The message begins with the file and line of each caller outside lib/.
fail() {
	local i where=''
	for ((i = ${#BASH_SOURCE[@]} - 1; i > 0; i--)); do
		[[ ${BASH_SOURCE[i]} = */harness/lib[./]* ]] || where+="${BASH_SOURCE[i]##*/}:${BASH_LINENO[i - 1]}: "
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
