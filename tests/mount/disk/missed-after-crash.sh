#!/usr/bin/env bash
# suites: once
# A slow reader of audit learns of the lines that it has missed, even if the server crashes right after a reply with the
# start of that notice.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need strace python3
lokt_start audit_max=65536
exec 6<"$M/audit"
dd bs=15 count=1 status=none <&6 >/dev/null
check "enough events to trim the log" "$CROWD" churn 1 1000 "$L"
wait_until 5 eval '[ "$(head -n 1 "$M/audit.jsonl" | jq .seq)" -gt 1 ]' || fail "nothing was trimmed"

# The server pauses after each reply.
strace -p "$D" -o /dev/null -e trace=write,writev -e inject=write,writev:delay_exit=1s 2>traced 6<&- &
wait_until 5 test -s traced && grep -q attached traced || skip "strace cannot trace the server: $(<traced)"
same "the start of the notice" $'\n{"eve' "$(python3 -c 'import os, sys; os.write(1, os.read(6, 6)); os.kill(int(sys.argv[1]), 9)' "$D")"
wait_until 10 lib_dead "$D" || fail "the server survives"
lokt_started
sed '/^{"seq":/q' <&6 >resumed
exec 6<&-
check "the notice" grep -q '^{"event":"missed"' resumed
