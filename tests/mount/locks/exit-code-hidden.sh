#!/usr/bin/env bash
# suites: checked first kernel
# /proc shows the exit code 0 for a process that the daemon may not trace. That must not be recorded as a success.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

others_ready
setpriv --bounding-set=-sys_ptrace true 2>/dev/null || skip "cannot drop CAP_SYS_PTRACE"
printf '#!/bin/sh\nexec setpriv --bounding-set=-sys_ptrace --inh-caps=-sys_ptrace "%s" "$@"\n' "$LOKTFS" >"$T/loktfs"
chmod +x "$T/loktfs"
LOKTFS=$T/loktfs
lokt_start allow_other

# shellcheck disable=SC2016
job='exec 9>"$0"; exit 3'
setpriv --reuid 61001 --regid 61001 --clear-groups sh -c "$job" "$L/theirs@overdue=1h"
setpriv --bounding-set=-sys_ptrace --inh-caps=-sys_ptrace sh -c "$job" "$L/ours@overdue=1h"
settled
same "an opener that it may not trace" "auto-prune null null" "$(record theirs '.last.event, .last.exit, .last_success_ts')"
same "one that it may" 3 "$(record ours .last.exit)"
