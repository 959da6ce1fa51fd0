#!/usr/bin/env bash
# The proof of whole jobs (tests/histories/jobs) fails on a wrong table, and on the release 8bc865d.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

need python3 node

# caught CODE VERDICT ARG…: the proof exits with this code, and a line of its output begins with the verdict.
caught() {
	local code
	"$lib_tree/tests/histories/run" --jobs --dir "$T" "${@:3}" >"$T/out" 2>&1
	code=$?
	[ $code -ne 77 ] || skip "$(<"$T/out")"
	[ $code -eq "$1" ] && grep -E "^$2" "$T/out" || fail "wanted exit code $1 and '$2', got $code: $(<"$T/out")"
}

# answer ROW WORD: writes the manual to $T/manual, with this answer to a signal in that row.
answer() {
	sed "\\%^|  $1\$%{n;s/.*/:  $2/}" "$lib_tree/tools/share/lokt.1.scd" >"$T/manual"
}

answer 'these two. via Python or Node' yes
caught 1 'VIOLATION: overlap: .* lock flock-python' --manual "$T/manual" --only signal --recipes flock-python
answer 'lokt guard, via docker or ssh' yes
caught 1 'VIOLATION: overlap: .* lock guard-outside' --manual "$T/manual" --only signal --recipes guard-outside
answer 'flock run/x' no
caught 1 "NOT PROVED: the table says no for 'flock run/x'" --manual "$T/manual" --only signal --recipes flock --patience 1
answer 'flock run/x' perhaps
caught 64 'run: cannot read the table' --manual "$T/manual"

old=$("$lib_tree/tests/promises/build-release.sh" 8bc865d)
case $? in
0) ;;
77) skip "${old#SKIP: }" ;;
*) fail "no release to test" ;;
esac
caught 1 'VIOLATION: overlap: .* lock guard-python.*SIGTERM' --build "$old" --only signal --recipes guard-python close
grep '^NOT PROVED: close is left out' "$T/out" || fail "a flag that the release lacks is not named: $(<"$T/out")"
