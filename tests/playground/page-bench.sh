#!/usr/bin/env bash
# The benchmark's panel in Chromium, on three real nodes. LOKT_SCREENSHOTS names a folder for screenshots.
. "$(dirname "$0")/page-lib.sh" || exit 1

# shellcheck disable=SC2119 # no flags
playground_start
browse bench.js || fail "the panel is wrong"
