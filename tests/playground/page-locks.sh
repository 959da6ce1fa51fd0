#!/usr/bin/env bash
# The panels of locks and jobs in Chromium, and their lines in a real shell. LOKT_SCREENSHOTS names a folder for screenshots.
. "$(dirname "$0")/page-lib.sh" || exit 1

# shellcheck disable=SC2119 # no flags
playground_start
browse main.js files locks kinds deadlock hiccup jobs frozenJob unwatched timeZone || fail "a scene failed"
