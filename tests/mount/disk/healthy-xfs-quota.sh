#!/usr/bin/env bash
# suites: once extra release kernel
# Under a quota, a log on an XFS with parent pointers takes no runway, and gives back the one that 0.13.0 took. If this kernel lacks
# XFS quotas, run the test with tests/platforms/vm/run on Linux 6.12 or later.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/brim-lib.sh" || exit 1

need xfs_quota
greedy=$(brim_release 0.13.0) || exit

# quota_make MIB: makes a file system on which the state may take so much. No user quota applies to root, but a group's does.
quota_make() {
	brim_make xfs-parent
	umount "$T/fs"
	mount -o loop,gquota "$T/image" "$T/fs" 2>/dev/null || skip "this kernel has no XFS quotas"
	chgrp 61001 "$T/fs" && chmod g+s "$T/fs"
	check "the quota" xfs_quota -x -c "limit -g bhard=$1m 61001" "$T/fs"
}

# fares_well WHAT: locks are granted through several files of the log, and the quota has room for other data.
fares_well() {
	same "$1: the grants" 3000 "$(brim_grants 3000 0)"
	within "$1: the MiB of the state" 1 8 "$(du -sm "$S" | cut -f 1)"
	check "$1: a file of 5M" fallocate -l 5M "$T/fs/other"
	check "$1: the log's chain" "$LOKT" --mount "$M" audit verify
	lokt_stop
}

quota_make 20
lokt_start audit_max=4M
fares_well "a new state"

quota_make 20
LOKTFS=$greedy/loktfs lokt_start audit_max=4M
within "the MiB that 0.13.0 takes" 16 20 "$(du -sm "$S" | cut -f 1)"
lokt_stop
lokt_start audit_max=4M
fares_well "an upgraded state"

for mib in 20 14; do
	quota_make $mib
	LOKTFS=$greedy/loktfs lokt_start audit_max=4M
	brim_grants 3000 2 >/dev/null
	lokt_stop
	lokt_start audit_max=4M
	fares_well "a state that has used up ${mib}M"
done
