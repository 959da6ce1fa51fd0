#!/usr/bin/env bash
# suites: checked first
# The server's table of descriptors does not grow when many clients arrive, since growing it would stall all locks for a
# while (fs/supervisor/start/rlimits.h).
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

ulimit -n 4096 || skip "cannot set the limit of open files"
lokt_start
before=$(grep FDSize "/proc/$D/status")
"$CROWD" churn 400 1 "$L" >"$T/churn" || fail "$(cat "$T/churn")"
within "the server's descriptors" 400 4096 "$(find "/proc/$D/fd" -type l | wc -l)"
same "the size of its table" "$before" "$(grep FDSize "/proc/$D/status")"
