#!/usr/bin/env bash
# suites: checked first
# The recipe in lokt-formats(5) keeps the whole audit log beyond audit_max, with each line once.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/metrics-lib.sh" || exit 1

mkdir -p var/log/lokt
all=$T/var/log/lokt/all.jsonl
lokt_start audit_max=256K
recipe all.jsonl >keep.sh
check "the first run, in a strict shell" bash -euo pipefail keep.sh
for ((round = 0; round < 12; round++)); do
	for ((i = 0; i < 100; i++)); do
		: >"$L/job"
	done
	check "run $round" sh keep.sh
	[ $round != 3 ] || check "a run with nothing new" sh keep.sh
	[ $round != 5 ] || lokt_die
	if [ $round = 8 ]; then
		lokt_stop
		refute "a run without a mount" sh keep.sh
		lokt_start audit_max=256K
	fi
done
[ "$(head -n 1 "$M/audit.jsonl" | jq .seq)" -gt 1 ] || fail "the mount has deleted nothing"
same "the first line" 1 "$(head -n 1 "$all" | jq .seq)"
same "the grants" 1200 "$(grep -c '"event":"acquire"' "$all")"
code 0 audit verify "$all"
