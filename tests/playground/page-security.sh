#!/usr/bin/env bash
# The security panel and the login in Chromium. The scenes are in page/security.js.
#
# LOKT_SCREENSHOTS names a folder for screenshots.
. "$(dirname "$0")/lib.sh" || exit 1
# shellcheck disable=SC2154 # lib.sh sets lib_tree
. "$lib_tree/tests/playground/npm-lib.sh"

need chromium npm
npm_ready || fail "npm ci failed"
playground_start --auth
CHROMIUM=$(command -v chromium) TMPDIR=$T NODE_URLS=${URLS[*]} STARTED=$T/playground.out \
	node "$lib_tree/tests/playground/page/security.js" || fail "a scene failed"
