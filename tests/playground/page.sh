#!/usr/bin/env bash
# The playground's page in Chromium, on three real nodes. The scenes are in page/.
#
#	page.sh [SCENE…]
#
# LOKT_SCREENSHOTS names a folder for screenshots.
. "$(dirname "$0")/page-lib.sh" || exit 1

playground_start
browse main.js "$@" || fail "a scene failed"
