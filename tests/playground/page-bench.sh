#!/usr/bin/env bash
# The benchmark's panel in Chromium, on three real nodes. LOKT_SCREENSHOTS names a folder for screenshots.
. "$(dirname "$0")/lib.sh" || exit 1
# shellcheck disable=SC2154 # lib.sh sets lib_tree
. "$lib_tree/tests/playground/npm-lib.sh"

need chromium npm
npm_ready || fail "npm ci failed"
# shellcheck disable=SC2119 # no flags
playground_start
CHROMIUM=$(command -v chromium) TMPDIR=$T NODE_URLS=${URLS[*]} node "$lib_tree/tests/playground/page/bench.js" ||
	fail "the panel is wrong"
