# shellcheck shell=bash
# A playground and a browser for a test. This file sources lib.sh.
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh" || exit 1
# shellcheck disable=SC2154 # lib.sh sets lib_tree
. "$lib_tree/tests/playground/npm-lib.sh"

# The headless shell draws no window around the page, and so needs far less CPU time.
CHROMIUM=$(type -P chromium-headless-shell || type -P chromium) || skip "no chromium here"
need npm
npm_ready || fail "npm ci failed"

# browse SCRIPT [ARGUMENT…]: runs a script of page/ against the playground.
browse() {
	CHROMIUM=$CHROMIUM TMPDIR=$T NODE_URLS=${URLS[*]} MOUNT=${MOUNTS[0]} SUPERVISOR=$SUPERVISOR STARTED=$T/playground.out \
		node "$lib_tree/tests/playground/page/$1" "${@:2}"
}
