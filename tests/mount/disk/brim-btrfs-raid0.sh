#!/usr/bin/env bash
# suites: once extra
# RAID0 keeps one copy of its data, so its checksums can repair nothing. The log's files are marked there as with the profile
# "single", and locks keep working when it is full. That also holds for a state of 0.12.0, which did not mark them.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/brim-lib.sh" || exit 1

need lsattr
unmarking=$(brim_release 0.12.0) || exit

brim_make btrfs-raid0
LOKTFS=$unmarking/loktfs lokt_start
same "grants of 0.12.0" 100 "$(brim_grants 100 0)"
same "the marks of 0.12.0" "" "$(brim_marks)"
lokt_stop
lokt_start
same "grants with room" 100 "$(brim_grants 100 0)"
same "the marks" CCCC "$(brim_marks)"
brim_fill
brim_writer_start
same "grants on the full disk" 3000 "$(brim_grants 3000 0)"
same "the metric" 1 "$(brim_metric disk_full)"
check "the log's chain" "$LOKT" --mount "$M" audit verify
lokt_stop
