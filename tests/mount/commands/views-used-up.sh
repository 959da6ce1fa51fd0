#!/usr/bin/env bash
# suites: checked
# A command that cannot read a status because of max_views names that limit, and no other.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

# The options come last, as from mount(8), because doctor has to find the daemon by its command line.
"$LOKTFS" "$M" -o "state=$S,max_views=8" </dev/null >>"$T/daemon.log" 2>&1 || fail "loktfs does not start"
lokt_started
export LOKT_MOUNT=$M
for name in a {1..20}; do
	code 0 lock "$name" 1h
done

# blames CODE ARG…: lokt fails, and names the right limit.
blames() {
	code "$@"
	told max_views
	refute "lokt ${*:2} names another limit" grep -E 'max_(readers|holds)' "$T/said"
}

# The whole status is too large, but the file "why" still fits.
blames 1 status
blames 1 top --json

# Now that file does not open either.
for ((i = 0; i < 8; i++)); do
	# shellcheck disable=SC2034 # it stays open
	exec {fd}<"$M/status/free.json"
done
blames 1 status
blames 1 why a
blames 1 exists a
blames 3 jobs --trouble
blames 1 unlock --force a
blames 1 guard b --grace 10s -- true
blames 1 doctor
refute "doctor misses a process of the daemon" grep "is not running" "$T/said"
blames 1 declare b --everyone
blames 1 export
blames 1 guard b --under-lease --owner me -- true
blames 2 guard b -- "$LOKT" guard b --reenter --timeout 200ms -- true
