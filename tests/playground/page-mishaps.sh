#!/usr/bin/env bash
# The page in Chromium under double clicks, slow and lost replies, and the keyboard, and its advice in a real shell.
. "$(dirname "$0")/page-lib.sh" || exit 1

# start_command: prints the command that the page would show once node 0 is offline.
start_command() {
	curl -sSf -H "X-Playground-Key: $(<"$DIR/key")" "${URLS[0]}/_playground/cluster/status" | jq -r .start_command
}

playground_start
browse main.js doubleClick quickTakes newerVersion clash deletedMeanwhile slowSave lostReply keyboard advice otherNode startAgain ||
	fail "a scene failed"
playground_stop

check "a node starts alone" "$PLAYGROUND" start --dir "$DIR" --auth --node-id 0 --port "${PORTS[0]}" --peers "${PORTS[2]},${PORTS[1]}"
line=$(start_command)
playground_stop
check "$line" sh -c "$line"
cluster=$(curl -sSf -H "X-Playground-Key: $(<"$DIR/key")" "${URLS[0]}/_playground/cluster/status")
same "the command keeps each node's port" "${URLS[0]} ${URLS[2]} ${URLS[1]}" "$(jq -r '[.nodes[].url] | join(" ")' <<<"$cluster")"
same "and the login" 401 "$(curl -s -o /dev/null -w '%{http_code}' "${URLS[1]}/_playground/cluster/status")"
