#!/usr/bin/env bash
# suites: upgrade
# A mount of 0.14.0 that was started with an abbreviated flag can be upgraded in place, and survives a crash afterwards. The
# daemon hands its flags on as they were written, so its user could not correct them without an unmount.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
LOKT_RELEASE=0.14.0
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1
export LOKT_MOUNT=$M

check "the release's mount" "$OLD/loktfs" --stat="$S" "$M"
lokt_started
hold job kept
check "the upgrade" "$NEW/loktfs" --upgrade "$M"
lokt_started
code 0 exists kept
lokt_die KILL
code 2 guard kept --try -- true
let_go "$job"
lokt_stop
