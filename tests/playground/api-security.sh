#!/usr/bin/env bash
# Tests the playground's protections (such as its firewall and rate limit), roles and sessions. The requests are in
# security.py.
. "$(dirname "$0")/lib.sh" || exit 1
need python3

# shellcheck disable=SC2154 # lib.sh sets lib_tree
scenes() {
	python3 "$lib_tree/tests/playground/security.py" "$T" "${PORTS[0]}" "$@" || fail "a scene failed"
}

# refused TEXT FLAG…: a start with these flags fails with that text.
refused() {
	local said
	said=$("$PLAYGROUND" start --dir "$DIR" "${@:2}" 2>&1) && fail "it starts with ${*:2}"
	[[ $said = *"$1"* ]] || fail "wanted '$1', got '$said'"
}

playground_start
cp "$T/playground.out" "$T/passwords"
scenes logins roles firewall rate connections circuit logout
playground_stop

# The nodes return one by one, on a second address.
refused 'one IPv4 address' --port "${PORTS[0]}" --listen 0.0.0.0
alone() {
	"$PLAYGROUND" start --dir "$DIR" --listen 127.0.0.2 --node-id "$1" --port "${PORTS[$1]}" \
		--peers "${PORTS[1 - $1]},${PORTS[2]}" >>"$T/again" || fail "node $1 does not start"
}
alone 0 &
alone 1
wait $!
! grep -q admin "$T/again" || fail "a second start shows passwords"
refused 'another --auth' --node-id 2 --port "${PORTS[2]}" --peers "${PORTS[0]},${PORTS[1]}"
scenes restarted damaged
"$PLAYGROUND" passwords --dir "$DIR" >"$T/passwords" || fail "no new passwords"
scenes renewed
