#!/usr/bin/env bash
# suites: elsewhere
# Checks that the cluster's fault test (tests/stories/histories/hosts) catches daemons with deliberately planted bugs.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

need python3

# caught PLANT VERDICT COUNT FAULT…: the checker finds the planted fault in a short history. Each try has twice the faults.
caught() {
	local try
	for try in 1 2 4 8 16; do
		LOKT_PLANT=$1 "$lib_tree/tests/stories/histories/run" --cluster --loktfs "$LOKT_BUILD/loktfs-cluster-planted" \
			--dir "$T" --ttl 1 --patience 4 --faults $((try * $3)) --only "${@:4}" >"$T/out" 2>&1
		[ $? -ne 77 ] || skip "$(<"$T/out")"
		rm -rf "$T"/lokt-history.*
		grep -E "^VIOLATION: ($2)" "$T/out" && return
	done
	fail "the fault '$1' is not caught: $(<"$T/out")"
}

check "small histories" env -C "$lib_tree/tests/stories/histories" python3 -B -m hosts.samples
caught keep-holds 'a double grant|more holds than slots|a lost hold came back' 8 jump-boot
caught lost-waiter 'a waiter was lost|a process still waits' 10 jump-boot
caught unfenced-write 'a double grant|a file took the write of a lost lock' 12 jump-boot
caught restart-logs-twice 'the log of h. has a line twice' 1 kill-server
[ "${LOKT_PLANTS-}" = all ] || exit 0
caught restore-old-tokens 'a token was used twice|tokens do not grow' 1 restore
caught restart-keeps-claims 'a release was lost|a process still waits' 14 kill-server
caught no-dedup 'a write is twice' 4 delay
caught last-first 'a waiter was overtaken' 4 jump-wall
caught ttl-by-others 'a double grant|more holds than slots' 14 cut-host
