#!/usr/bin/env bash
# suites: checked first
# The server syncs its older log files in the background. Checks that if such a sync fails, the server grants nothing
# until it has begun and synced a new log file.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need jq
faults() { # what a sync fails with
	printf '%12d%12d%12d\n' 0 "$1" 0 1<>"$T/fault"
}
with_library fault
EIO=5

grants() {
	"$TRY" "open:rw:$L/probe" close | grep -q '^open OK'
}

faults 0
lokt_start audit_max=64K
exec 8<>"$L/held"
token=$(jq .token <&8)
echo 1h >"$M/freezes/frozen"
check "many files" "$CROWD" churn 1 1000 "$L"
same "no new file for a failure yet" 0 "$(count '.detail == "new-file"')"

# Holds alone never wait for a sync, but so many of them fill several files.
faults $EIO
refute "grants without end" "$CROWD" churn 1 10000 "$L"
refute "a grant" grants
faults 0
wait_until 10 grants || fail "the service does not resume"
same "the log went on in a new file" 1 "$(count '.detail == "new-file"')"
same "held" "$token" "$(status held .holder.token)"
check "frozen" state_is frozen frozen
check "one chain" "$LOKT" --mount "$M" audit verify
exec 8<&-
