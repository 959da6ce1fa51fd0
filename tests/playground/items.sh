#!/usr/bin/env bash
# /api/items on three nodes. The requests are in items.py, since starting curl for each would take too long.
#
#	items.sh [PART…]
. "$(dirname "$0")/lib.sh" || exit 1
need python3 pgrep

# A busy machine can stall a mount until it loses its session. The test then begins again.
for _ in 1 2 3; do
	# shellcheck disable=SC2119 # no flags
	playground_start
	python3 "$lib_tree/tests/playground/items.py" "$SUPERVISOR" "${MOUNTS[0]}" "${PORTS[@]}" "$@"
	code=$?
	[ $code = 75 ] || break
	check "the playground is removed" "$PLAYGROUND" clean --dir "$DIR"
done
same "the items are right" 0 "$code"
