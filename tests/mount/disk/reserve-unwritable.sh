#!/usr/bin/env bash
# suites: checked
# A nearly full Btrfs can allocate a new reserve file, and then refuse to write it. The log then reuses its oldest file, and no
# lock is refused. The real thing needs a race with another writer, so here a library refuses those writes.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/brim-lib.sh" || exit 1

mount -t tmpfs -o size=32m lokt-test "$T/fs" 2>/dev/null || skip "no tmpfs can be mounted here"
: >"$T/fault"
with_library fault
lokt_start audit_max=4M
same "grants for a history" 2000 "$(brim_grants 2000 0)"

rm "$S"/reserve.[12]
brim_leave $((256 << 10))
printf '%12d' 0 0 0 0 0 0 0 0 0 28 >"$T/fault" # ENOSPC
same "grants on the full disk" 1000 "$(brim_grants 1000 0)"
within "the history that is given up" 1 $((2 << 20)) "$(brim_metric dropped_bytes_total)"
lokt_stop
