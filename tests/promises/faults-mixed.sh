#!/usr/bin/env bash
# Upgrades five hosts from the last release one by one while faults are injected, and checks the recorded run for
# violations.
. "$(dirname "$0")/../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1

"$lib_tree/tests/stories/histories/run" --cluster --faults 12 --from "$OLD" --dir "$T" >"$T/out" 2>&1
code=$?
[ $code -ne 77 ] || skip "$(<"$T/out")"
[ $code -eq 0 ] || fail "$(cat "$T/out" && tail -n 6 "$T"/lokt-history.*/h?/daemon.log)"
cat "$T/out"
