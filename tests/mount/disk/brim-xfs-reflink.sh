#!/usr/bin/env bash
# suites: once extra long
# After a copy with reflinks, the state's files on XFS need free blocks for every write. On a full disk, beside a program that
# keeps writing, that costs one refusal at most.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/brim-lib.sh" || exit 1

back_up() {
	cp -a --reflink=always "$S" "$T/fs/backup" || skip "this XFS has no reflinks"
}

# ---- the upgrade from the last release ----
brim_inherits xfs back_up

# ---- a state of this build ----
brim_make xfs
lokt_start
check "a lease" "$LOKT" --mount "$M" lock lease 1h
same "grants for a history" 14000 "$(brim_grants 14000 0)"
back_up
before=$(cksum "$T"/fs/backup/log.*)
brim_fill
brim_writer_start
same "grants on the full disk" 20000 "$(brim_grants 20000 1)"
brim_survives
check "the lease" state_is lease held
same "the backup" "$before" "$(cksum "$T"/fs/backup/log.*)"
lokt_stop
