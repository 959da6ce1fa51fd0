#!/usr/bin/env bash
# suites: once
# Each transcript in lokt-guard(7) prints what the page shows. harness/helpers/transcript.py has the rules.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need python3 flock
page=$lib_tree/tools/docs/lokt-guard.7.md
name=$(id -un) || skip "this user has no name"
lokt_start
mkdir bin
ln -s "$LOKT" bin/lokt
export LOKT_MOUNT=$M PATH=$T/bin:$PATH SHELL=/bin/sh TMPDIR=$T PYTHONUTF8=1
unset LOKT_OWNER LOKT_AGENT_ID

# Instead of sleeping, a background process waits for the gate. So it lasts until the page is done, and no longer.
count=$(flock gate python3 "$lib_tree/tests/harness/helpers/transcript.py" "$page" \
	--replace 'sleep 60 &' "flock $T/gate true &" --replace '\bada\b' "$name") || fail "the page is wrong"
same "the commands in the page" 7 "$count"
check "the lock is free once the background process has ended" wait_until 5 state_is x free
