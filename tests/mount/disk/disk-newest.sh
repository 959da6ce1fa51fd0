#!/usr/bin/env bash
# suites: checked first
# The newest file of the log is missing, which was begun just before the daemon was killed: that shows, and no
# token comes again.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start audit_max=65536
# All within a second of the first line: `end` is not written for one of these.
while [ "$(lib_stored | wc -l)" -lt 3 ]; do
	"$CROWD" churn 1 20 "$L" >"$T/churn" || fail "$(cat "$T/churn")"
done
exec 9<>"$L/x"
token=$(jq .token <&9)
lokt_kill
exec 9>&-
rm "$(lib_stored | tail -n 1)"

lokt_start audit_max=65536
check "it is told" happened '.event == "corrupt-break" and .detail == "end-missing"'
exec 9<>"$L/x@try" || fail "x is not free"
now=$(jq .token <&9)
exec 9>&-
[ "$now" -gt "$token" ] || fail "token $now comes after $token"
check "one chain" "$LOKT" --mount "$M" audit verify
lokt_stop
