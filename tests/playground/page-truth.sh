#!/usr/bin/env bash
# What the page reports in Chromium is what happened: to the IP rules, to a stopped benchmark, and during a downtime.
. "$(dirname "$0")/page-lib.sh" || exit 1
need pgrep

playground_start --auth
PLAYGROUND=$PLAYGROUND DIR=$DIR browse truth.js "$@" || fail "a scene failed"
