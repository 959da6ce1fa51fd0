#!/usr/bin/env bash
# A reader of audit.jsonl continues across an upgrade from the release, and new opens get their own size.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1

cycles() {
	"$CROWD" churn 1 "$1" "$L" >"$T/churn" || fail "$(<"$T/churn")"
}

size_agrees() {
	[ "$(wc -c <"$M/audit.jsonl")" = "$(dd if="$M/audit.jsonl" status=none | wc -c)" ]
}

lokt_start audit_max=64K
exec 8<"$M/audit.jsonl"
for round in {1..16}; do
	cycles 20
	((round != 12)) || upgrade
	cat <&8 >>"$T/read"
done
# The last close may be logged after the program has ended.
wait_until 5 state_is own-0 free || fail "the lock stays held"
cat <&8 >>"$T/read"
check "a new open" wait_until 5 size_agrees
[ "$(head -n 1 "$M/audit.jsonl" | jq .seq)" -gt 1 ] || fail "nothing was deleted"
check "the old reader got one chain" "$NEW/lokt" audit verify "$T/read"
same "its size" "$(wc -c <"$T/read")" "$(stat -Lc %s /dev/fd/8)"
same "it can be opened again" "$(tail -n 1 "$T/read")" "$(tail -n 1 /dev/fd/8)"
exec 8<&-
lokt_stop
