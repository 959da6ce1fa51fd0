#!/usr/bin/env bash
# suites: once extra release
# The newest daemon that is too old is refused by lokt and by an upgrade, and keeps its locks. An unmount leads on.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
LOKT_RELEASE=0.5.0
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1

refusals() {
	echo 1h >"$M/leases/kept"
	code 1 guard x --mount "$M" -- touch ran
	told "runs loktfs 0.5.0, and this lokt needs"
	refute "the job has run" test -e ran
	code 1 lock x --mount "$M"
	"$NEW/loktfs" --upgrade "$M" 2>said && fail "the upgrade goes on"
	told "cannot be upgraded in place"
	check "the release still serves" served_by "$OLD"
}

lokt_start
refusals
code 0 unmount "$M"
LOKTFS=$NEW/loktfs lokt_start
code 0 exists kept --mount "$M"
lokt_stop

etcd_start 1 --unsafe-no-fsync
host_start a
refusals
