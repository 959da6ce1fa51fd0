# shellcheck shell=bash
# A private playground for a test. This file sources the harness, ../harness/lib.sh, unless the test has done so.
#
#	$PLAYGROUND   the program         ${URLS[I]} ${PORTS[I]}   the web server of node I
#	$DIR          its directory       ${MOUNTS[I]}             the mount of node I
#	$SUPERVISOR   the supervisor's process id, after playground_start
[ -n "${lib_tree-}" ] || . "$(dirname "${BASH_SOURCE[0]}")/../harness/lib.sh" || exit 1

PLAYGROUND=$LOKT_BUILD/tools/demos/playground/lokt-playground
DIR=$T/playground
PORTS=() URLS=()
# shellcheck disable=SC2034 # for the scripts
MOUNTS=("$DIR"/node{0,1,2}/mount)
export no_proxy=localhost,127.0.0.1
[ -x "$PLAYGROUND" ] || skip "lokt-playground is not built"
need etcd curl jq

# playground_reserve PORT…: reserves free ports against parallel tests, as ../harness/etcd-lib.sh does.
playground_reserve() {
	local port claims
	for port; do
		mkdir "$T/port.$port" 2>/dev/null || return
		claims=("${T%/*}"/lokt-test.*/"port.$port")
		[ ${#claims[@]} = 1 ] && ! grep -qs "$(printf ':%04X ' "$port")" /proc/net/tcp{,6} || return
	done
}

# playground_ports: chooses new PORTS and URLS.
playground_ports() {
	local port
	until port=$((11000 + SRANDOM % 20000)) && playground_reserve $port $((port + 1)) $((port + 2)) \
		$((port + 100)) $((port + 101)) $((port + 102)); do :; done
	PORTS=("$port" $((port + 1)) $((port + 2)))
	URLS=("${PORTS[@]/#/http://localhost:}")
}

playground_settled() {
	grep -q '^Open ' "$T/playground.out" || gone "$SUPERVISOR"
}

# playground_start [FLAG…]: starts three nodes, and waits until they serve. A later start has the same ports and data.
playground_start() {
	[ ${#URLS[@]} -gt 0 ] || playground_ports
	: >"$T/playground.out"
	"$PLAYGROUND" start --foreground --dir "$DIR" --port "${PORTS[0]}" "$@" </dev/null >"$T/playground.out" \
		2>>"$T/daemon.log" &
	SUPERVISOR=$!
	disown $! # a plain `wait` must not wait for it
	wait_until 25 playground_settled
	grep -q '^Open ' "$T/playground.out" || fail "the playground does not start"
	xargs -n 1 <"/proc/$SUPERVISOR/task/$SUPERVISOR/children" >>"$T/daemons"
}

# playground_stop: ends all nodes, and keeps their data.
playground_stop() {
	check "the playground stops" "$PLAYGROUND" stop --dir "$DIR"
}

# cluster_is NODE FILTER: the filter is true of the cluster's status, as that node has it.
cluster_is() {
	[ "$(curl -sf -m 10 "${URLS[$1]}/_playground/cluster/status" | jq "$2")" = true ]
}

# cluster_becomes NODE FILTER: waits for that.
cluster_becomes() {
	wait_until 5 cluster_is "$@" || fail "never $2: $(curl -sS -m 10 "${URLS[$1]}/_playground/cluster/status" 2>&1)"
}

playground_end() {
	"$PLAYGROUND" stop --dir "$DIR" 2>/dev/null
	[ ! -e "$T/failed" ] || tail -n 5 "$DIR"/node?/{web,mount}.log 2>/dev/null
}
trap playground_end EXIT
