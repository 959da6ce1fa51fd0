#!/usr/bin/env bash
# suites: elsewhere
# Many processes share pools with named slots under a storm of kills, and no two have one thing: tests/stories/histories.
#
# LOKT_SEED chooses the storm, LOKT_KILLS its length.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need python3
"$lib_tree/tests/stories/histories/run" --named --kills "${LOKT_KILLS:-30}" ${LOKT_SEED:+--seed "$LOKT_SEED"} \
	--without "kill both" --dir "$T" >"$T/out" || fail "$(<"$T/out")"
cat "$T/out"
check "slots were granted, leased and taken out" grep -qE '^things: +[1-9][^,]*, [1-9][^;]*; [1-9]' "$T/out"
