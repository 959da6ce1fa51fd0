#!/usr/bin/env bash
# The security panel and the login in Chromium. The scenes are in page/security.js.
#
# LOKT_SCREENSHOTS names a folder for screenshots.
. "$(dirname "$0")/page-lib.sh" || exit 1

playground_start --auth
# A slow machine may never exceed the default rate. The page's own address has another limit.
# The burst of this rate must allow the 74 requests of the connection test, however fast they come.
check "a low rate" curl -sSf -X PUT -H "X-Playground-Key: $(<"$DIR/key")" --json '{"rate":45}' "${URLS[0]}/_playground/security/settings"
browse security.js || fail "a scene failed"
