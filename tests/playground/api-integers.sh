#!/usr/bin/env bash
# The API prints large tokens with all their digits.
. "$(dirname "$0")/lib.sh" || exit 1

# An import carries the tokens of a restored mount, which are above 10^15, into the playground.
lokt_start restored
code 0 export --mount "$M"
mv "$T/said" moved.json
# shellcheck disable=SC2119 # no flags
playground_start
code 0 import --mount "${MOUNTS[0]}" moved.json

# One of ten tokens ends in 0, and so has only 15 significant digits.
tokens=()
for name in x{0..9}; do
	code 0 lock --mount "${MOUNTS[0]}" "$name" 1h --json
	tokens+=("$(jq .token "$T/said")")
done
check "the list of locks" curl -sf -o reply "${URLS[0]}/_playground/locks"
for token in "${tokens[@]}"; do
	check "$token is large" test "$token" -gt $((10 ** 15))
	check "$token is in $(<reply)" grep -qF "\"token\":$token," reply
done
