#!/usr/bin/env bash
# suites: checked first
# Simulates a disk that is slow to free a deleted log file. No lock may wait for that, even if a reader of the log was the
# last to close the file.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need jq
freeing_hangs() { # 1 or 0
	printf '%12d' 0 0 0 0 0 0 "$1" 1<>"$T/fault"
}
with_library fault

deleted_are_open() {
	[ -n "$(find "/proc/$server/fd" -lname '*/log.*.jsonl (deleted)' 2>/dev/null)" ]
}

# grants WHEN: fills several files of the log.
grants() {
	rm -f "$T/churn"
	"$CROWD" churn 1 300 "$L" >"$T/churn" &
	local churn=$!
	wait_until 10 test -s "$T/churn" || { freeing_hangs 0 && fail "the server waits for the disk $1"; }
	wait "$churn" || fail "$(cat "$T/churn")"
}

freeing_hangs 0
lokt_start audit_max=64K
server=$(jq .daemon.pid "$M/status.json")
grants "at the start"

exec 8<"$M/audit.jsonl"
read -r _ <&8
grants "beside a reader"
check "the reader keeps deleted files" deleted_are_open
freeing_hangs 1
exec 8<&-
grants "after a reader has left, or while it deletes old files"
check "they are not freed yet" deleted_are_open

freeing_hangs 0
wait_until 10 eval '! deleted_are_open' || fail "the deleted files stay open"
check "one chain" "$LOKT" --mount "$M" audit verify
