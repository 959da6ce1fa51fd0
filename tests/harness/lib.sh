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
# and the functions of lib/, which helpers/index lists. Whatever way it ends, its processes are killed (its own process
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
. "$lib_tree/tests/harness/lib/outer.sh" || exit 1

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

. "$lib_tree/tests/harness/lib/asserting.sh" || exit 1
. "$lib_tree/tests/harness/lib/serving.sh" || exit 1
. "$lib_tree/tests/harness/lib/holding.sh" || exit 1
. "$lib_tree/tests/harness/lib/looking.sh" || exit 1
. "$lib_tree/tests/harness/backend-lib.sh" || exit 1

# The trace has a descriptor of its own, since tests compare what commands write to standard error.
if [ -n "${LOKT_TEST_TRACE-}" ]; then
	exec {BASH_XTRACEFD}>&2
	PS4='+${BASH_SOURCE[0]##*/}:$LINENO: '
	set -x
fi
