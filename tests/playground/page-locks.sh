#!/usr/bin/env bash
# The Locks panel in Chromium, and its shell lines in a real shell. LOKT_SCREENSHOTS names a folder for screenshots.
. "$(dirname "$0")/page-lib.sh" || exit 1

# shellcheck disable=SC2119 # no flags
playground_start
browse main.js locks kinds deadlock || fail "a scene failed"
