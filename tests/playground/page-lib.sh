# shellcheck shell=bash
# Provides a playground and a browser for a test. This file sources lib.sh.
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh" || exit 1
# shellcheck disable=SC2154 # lib.sh sets lib_tree
. "$lib_tree/tests/playground/chromium-lib.sh"

# browse SCRIPT [ARGUMENT…]: runs a script of page/ against the playground.
browse() {
	CHROMIUM=$CHROMIUM TMPDIR=$T NODE_URLS=${URLS[*]} MOUNT=${MOUNTS[0]} SUPERVISOR=$SUPERVISOR STARTED=$T/playground.out \
		node "$lib_tree/tests/playground/page/$1" "${@:2}"
}
