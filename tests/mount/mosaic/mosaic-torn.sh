#!/usr/bin/env bash
# suites: once first
# After a ledger line that was cut short, the mosaic counts every tile, so its summary agrees with its verdict.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start
echo 1h >"$M/freezes/mosaic"
"$LOKT" demo mosaic --mount "$M" --dir "$T/torn" --grid 4x3 --tile 2 --workers 2 --tile-delay 0 --ttl 5m >"$T/out" 2>&1 &
run=$!

# reports COUNT: the demo has printed at least so many lines of progress. It reads the ledger before each.
reports() {
	[ "$(grep -c '^0/12 tiles' "$T/out")" -ge "$1" ]
}

wait_until 10 reports 1 || fail "it does not begin: $(<"$T/out")"
printf '{"i":7,"x":3,"y":1,"rgb":[1,' >>"$T/torn/mosaic.ledger.jsonl"
wait_until 10 reports $(($(grep -c '^0/12 tiles' "$T/out") + 2)) || fail "it does not report: $(<"$T/out")"
rm "$M/freezes/mosaic"
wait $run || fail "it fails: $(<"$T/out")"
check "the summary has every tile: $(<"$T/out")" grep -q '^12 of 12 tiles' "$T/out"
refute "a complaint" grep -E 'BROKEN|no worker' "$T/out"
