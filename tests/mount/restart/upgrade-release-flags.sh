#!/usr/bin/env bash
# suites: upgrade
# A mount that began with an abbreviated flag before 0.15.0, and that each release since has taken over, can be upgraded in place, and
# survives a crash afterwards. Each daemon hands its flags on as they were written, so its user could not correct them without an unmount.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1
export LOKT_MOUNT=$M

first=$("$lib_tree/tests/promises/build-release.sh" 0.12.0) || fail "cannot build 0.12.0"
second=$("$lib_tree/tests/promises/build-release.sh" 0.15.0) || fail "cannot build 0.15.0"
check "the mount of 0.12.0" "$first/loktfs" --stat="$S" "$M"
lokt_started
hold job kept
for next in "$(realpath "$second")" "$OLD"; do
	check "the upgrade to $next" "$next/loktfs" --upgrade "$M"
	wait_until 5 served_by "$next" || fail "$next does not serve"
done
upgrade
code 0 exists kept
lokt_die KILL
code 2 guard kept --try -- true
let_go "$job"
lokt_stop
