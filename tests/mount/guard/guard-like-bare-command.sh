#!/usr/bin/env bash
# suites: once extra long
# A command under lokt guard differs from the bare command only as lokt-guard(7) lists. See tests/stories/compare.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need python3 dash xargs make flock setsid unshare
[ -e "/proc/$$/task/$$/children" ] || skip "this kernel does not list children"
lokt_start
ulimit -c 0
# The trials send guard SIGSEGV and the like, which the crash log would take for crashes. They judge how guard ends themselves.
env --default-signal -u LD_PRELOAD LOKT_MOUNT="$M" PYTHONPATH="$lib_tree/tests/stories" python3 -Bm compare "$lib_tree/tools/docs/lokt-guard.7.md" "$@" ||
	fail "guard and lokt-guard(7) disagree"
