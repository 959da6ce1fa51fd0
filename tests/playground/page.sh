#!/usr/bin/env bash
# The playground's page in Chromium, on three real nodes. The scenes are in page/.
#
#	page.sh [SCENE…]
#
# LOKT_SCREENSHOTS names a folder for screenshots.
. "$(dirname "$0")/lib.sh" || exit 1
# shellcheck disable=SC2154 # lib.sh sets lib_tree
. "$lib_tree/tests/playground/npm-lib.sh"

need chromium npm
npm_ready || fail "npm ci failed"
playground_start
CHROMIUM=$(command -v chromium) TMPDIR=$T NODE_URLS=${URLS[*]} MOUNT=${MOUNTS[0]} SUPERVISOR=$SUPERVISOR \
	node "$lib_tree/tests/playground/page/main.js" "$@" || fail "a scene failed"
