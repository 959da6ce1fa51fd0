# shellcheck shell=bash
# Sets CHROMIUM and installs its driver, or skips the test. Source ../harness/lib.sh first.
# shellcheck disable=SC2154 # lib.sh sets lib_tree
. "$lib_tree/tests/playground/npm-lib.sh"

# The headless shell draws no window around the page, and so needs far less CPU time.
CHROMIUM=$(type -P chromium-headless-shell || type -P chromium) || skip "no chromium here"
need npm
npm_ready || fail "npm ci failed"
