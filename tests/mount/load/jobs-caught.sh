#!/usr/bin/env bash
# suites: elsewhere
# Checks that the fault test of whole jobs (tests/stories/histories/jobs) fails on a wrong table in lokt-guard(7), on planted bugs,
# and on old releases.
#
#	jobs-caught.sh [planted|releases]
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

need python3 node

# caught CODE VERDICT ARG…: the proof exits with this code, and a line of its output begins with the verdict.
caught() {
	"$lib_tree/tests/stories/histories/run" --jobs --dir "$T" "${@:3}" >"$T/out" 2>&1
	judge $? "$T/out" "$1" "$2"
}

# judge GOT FILE CODE VERDICT…: the same for a run that has ended, with its exit code and its output.
judge() {
	local verdict
	[ "$1" -ne 77 ] || skip "$(<"$2")"
	for verdict in "${@:4}"; do
		[ "$1" -eq "$3" ] && grep -E "^$verdict" "$2" || fail "wanted exit code $3 and '$verdict', got $1: $(<"$2")"
	done
}

# answer SECTION ROW WORD [COLUMN]: writes the manual to $T/manual, with this answer in that row. The default column is 1.
answer() {
	awk -F ' [|] ' -v OFS=' | ' -v section="## WHICH $1" -v row="| $2" -v word="$3" -v column="${4:-1}" '
		/^## / { inside = index($0, section) == 1 }
		{ first = $1; gsub(/`/, "", first) }
		inside && first == row { sub(/[a-z]+/, word, $(column + 1)) }
		{ print }' "$lib_tree/tools/docs/lokt-guard.7.md" >"$T/manual"
}

# release COMMIT: sets `old` to the directory of its build.
release() {
	old=$("$lib_tree/tests/promises/build-release.sh" "$1")
	case $? in
	0) ;;
	77) skip "${old#SKIP: }" ;;
	*) fail "cannot build the release $1" ;;
	esac
}

# planted: it catches a wrong table, and faults in the records and the rights.
planted() {
	answer RECIPE 'these two, via Python or Node' yes
	caught 1 'VIOLATION: overlap: .* lock flock-python' --manual "$T/manual" --only signal --recipes flock-python
	answer RECIPE 'lokt guard, via docker, ssh or sudo' yes
	caught 1 'VIOLATION: overlap: .* lock guard-outside' --manual "$T/manual" --only signal --recipes guard-outside
	answer RECIPE 'flock run/x' no
	caught 1 "NOT PROVED: the table says no for 'flock run/x'" --manual "$T/manual" --only signal --recipes flock --patience 1
	answer JOB 'lokt guard --ttl' yes 2
	caught 1 'VIOLATION: killed: .* lock guard-ttl.*restart' --manual "$T/manual" --only restart --recipes guard-ttl --ttl 3
	answer JOB 'flock run/x' yes 2
	caught 1 'VIOLATION: skipped: .* lock flock.*restart' --manual "$T/manual" --only restart --recipes flock --ttl 1
	answer RECIPE 'flock run/x' perhaps
	caught 64 'run: cannot read the table' --manual "$T/manual"

	mkdir planted
	ln -s "$LOKT" planted/lokt
	ln -s "$LOKT_BUILD/loktfs-planted" planted/loktfs
	LOKT_PLANT=record caught 1 'VIOLATION: wrong record: after a reboot, regular' --build planted --recipes guard \
		--without signal kill-server upgrade kill-daemon restart
	LOKT_PLANT=rights caught 1 'VIOLATION: stranger: it was granted' --build planted --recipes guard --only kill-server
}

# releases: it catches the faults that early releases had.
releases() {
	# This run mostly waits for its faults to end, so the others run meanwhile.
	release 0.2.0
	"$lib_tree/tests/stories/histories/run" --jobs --dir "$T" --build "$old" --hosts 3 --only stall-disk stop-etcd \
		--recipes guard every subshell --patience 15 >"$T/cluster" 2>&1 &
	cluster=$!

	release 0.1.0
	caught 1 'VIOLATION: overlap: .* lock guard-python.*SIGTERM' --build "$old" --only signal --recipes guard-python close
	grep '^NOT PROVED: close is left out' "$T/out" || fail "a flag that the release lacks is not named: $(<"$T/out")"

	release 0.3.0
	caught 1 'VIOLATION: wrong outcome: stats has .* lock guard' --build "$old" --only break --recipes guard

	wait $cluster
	judge $? "$T/cluster" 1 'VIOLATION: skipped: .*cron.* stop-etcd' 'VIOLATION: overlap: .* on their own host .* lock subshell' \
		'(VIOLATION: killed: .* lock guard.*stall-disk|stall-disk is left out)'
}

[ "${1-}" = releases ] || planted
[ "${1-}" = planted ] || releases
