#!/usr/bin/env bash
# suites: once extra
# Checks that the instructions of an import are linear in its declarations, also beside as many declarations and leases.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
need valgrind
export LOKT_MOUNT=$M

# instructions COUNT: imports that many declarations, and sets `counted`.
instructions() {
	local i
	for ((i = 0; i < $1; i++)); do
		: >"$M/declared/d$1-$i@slots=2"
		echo 1h >"$M/leases/l$1-$i"
	done
	"$LOKT" export | jq --arg n "$1" 'del(.sha256) | .leases = [] | .declarations[].name |= "n\($n)-" + .' >"$T/export"
	valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file=/dev/null "$LOKT" import "$T/export" &>"$T/said" ||
		fail "no import: $(<"$T/said")"
	counted=$(sed -n 's/.*I  *refs: *//p' "$T/said" | tr -d ,)
}

lokt_start max_files=4096
instructions 50
few=$counted
instructions 400 # with the 100 that are there, the export has ten times as many
within "the instructions for 500 declarations" "$few" $((12 * few)) "$counted"
