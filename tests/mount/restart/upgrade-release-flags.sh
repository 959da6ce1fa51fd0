#!/usr/bin/env bash
# suites: upgrade
# A mount that 0.14.0 began with an abbreviated flag, and that the last release has taken over, can be upgraded in place, and survives
# a crash afterwards. Each daemon hands its flags on as they were written, so its user could not correct them without an unmount.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1
export LOKT_MOUNT=$M

first=$("$lib_tree/tests/promises/build-release.sh" 0.14.0) || fail "cannot build 0.14.0"
check "the mount of 0.14.0" "$first/loktfs" --stat="$S" "$M"
lokt_started
hold job kept
check "the upgrade to the last release" "$OLD/loktfs" --upgrade "$M"
wait_until 5 served_by "$OLD" || fail "0.14.0 still serves"
upgrade
code 0 exists kept
lokt_die KILL
code 2 guard kept --try -- true
let_go "$job"
lokt_stop
