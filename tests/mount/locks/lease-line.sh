#!/usr/bin/env bash
# suites: checked first
# Checks that a lease takes the same line as a freeze: a time, and then a reason.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start lease_ttl=7m
lease() { status "$1" '.holder | "\(.ttl_ms) \(.reason)"'; }
put() { printf '%b\n' "$2" 2>/dev/null >"$M/leases/$1"; }
add() { printf '%b\n' "$2" 2>/dev/null >>"$M/leases/$1"; }

check "a time and a reason" put a '2h demo for bo'
same "the lease" "7200000 demo for bo" "$(lease a)"
check "another reason costs no renewal" add a '1h 30m other'
same "it keeps its first reason" "5400000 demo for bo" "$(lease a)"
check "an empty line" add a ''
same "it keeps the TTL" "5400000 demo for bo" "$(lease a)"
check "default" add a default
same "it is the mount's TTL" "420000 demo for bo" "$(lease a)"
check "a time alone" put b 90
check "a reason alone" add b 'reason later'
lokt_die
same "after a restart" "90000 later, 420000 demo for bo" "$(lease b), $(lease a)"

for line in '1 month' '30m 1h' '2h demo\nexit 3' '0s demo' "2h $(printf 'x%.0s' {1..128})"; do
	refute "$line" put c "$line"
	check "$line takes no lease" state_is c free
done
for line in 17:00 'until noon' +1h; do
	for folder in leases freezes; do
		refute "$line in $folder" put "../$folder/c" "$line"
		check "why: $(cat "$M/why")" grep -q 'write the whole time from now, such as 90m' "$M/why"
	done
done
check "the advice" put c 90m
