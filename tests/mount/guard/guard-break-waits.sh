#!/usr/bin/env bash
# suites: checked
# After a break, the next holder waits until guard has killed the job. lokt why first offers a kill, which needs no break.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1
. "$lib_tree/tests/harness/break-lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M
handovers_check "$M"

# A guard learns of the break of an orphan only at its next look.
guard orphan -- ./work orphan
lokt_kill
lokt_start
check "the break of an orphan" rm "$L/orphan@token=$(status orphan .holder.token)"
follows orphan sh -c 'true <"$0"' "$L/orphan@try"

guard server --kill-after 1h -- ./work server
code 2 why server
same "the order of the advice" "kill ${guards[server]} --force" "$(grep -oE 'kill [0-9]+|--force' said | xargs)"
kill "${guards[server]}"
next server
returns server 143
