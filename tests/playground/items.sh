#!/usr/bin/env bash
# /api/items on three nodes. The requests are in items.py, since starting curl for each would take too long.
. "$(dirname "$0")/lib.sh" || exit 1
need python3 pgrep

# shellcheck disable=SC2119 # no flags
playground_start
python3 "$lib_tree/tests/playground/items.py" "$SUPERVISOR" "${MOUNTS[0]}" "${PORTS[@]}" || fail "the items are wrong"
