#!/usr/bin/env bash
# The playground's command, the life of its nodes, and the API of the cluster and the mosaic.
. "$(dirname "$0")/lib.sh" || exit 1

need etcdctl pgrep
healthy='.agree and all(.nodes[]; .health == "healthy")'

# play CODE ARGUMENT…: the command exits with this code.
play() {
	code "$1" demo playground --dir "$DIR" "${@:2}"
}

# post STATUS NODE PATH [BODY]: the reply has this status. Its body is in $T/said.
post() {
	local got
	got=$(curl -s -m 30 -o "$T/said" -w '%{http_code}' --json "${4-}" "${URLS[$2]}/_playground/$3")
	same "POST $3: $(<"$T/said")" "$1" "$got"
}

# get NODE PATH FILTER
get() {
	curl -sf -m 30 "${URLS[$1]}/_playground/$2" | jq -r "$3"
}

# mosaic_is NODE FILTER
mosaic_is() {
	[ "$(get "$1" mosaic "$2")" = true ]
}

# family PID: prints a process and its descendants.
family() {
	local child
	echo "$1"
	for child in $(pgrep -P "$1"); do
		family "$child"
	done
}

# nothing_left PID…: these processes end, and no mount stays.
nothing_left() {
	local pid
	for pid; do
		wait_until 5 lib_dead "$pid" || fail "process $pid is left: $(ps -o args= "$pid")"
	done
	same "mounts that are left" "" "$(lib_mounts)"
}

# ---- mistakes ----

playground_ports
for flags in '' 'start stop' 'start --port 0' 'start --port 65500' 'stop --port 1' 'clean --node-id 1' \
	"start --port ${PORTS[0]} "{'--node-id 3','--node-id 0','--peers 1,2',"--node-id 0 --peers "{1,'1,1','1,2,3','a,b'}}; do
	# shellcheck disable=SC2086 # words
	play 64 $flags
done
PATH=$T play 1 start --port "${PORTS[0]}"
told "etcd is not in PATH"
play 3 status
play 0 stop
refute "a mistake creates the directory" test -e "$DIR"
mkdir -p "$T/other/node0" "$T/bin"
DIR=$T/other play 1 clean
told "neither empty nor a playground's"
DIR=$T/other play 1 start --port "${PORTS[0]}"
same "another directory stays as it is" node0 "$(ls "$T/other")"
printf '#!/bin/sh\necho out of order\n' >"$T/bin/etcd"
chmod +x "$T/bin/etcd"
PATH=$T/bin:$PATH play 1 start --port "${PORTS[0]}"
told "ended: out of order"

# ---- three nodes ----

ETCD_NAME=other playground_start
cluster_becomes 0 "$healthy"' and ([.nodes[].role] | sort) == ["follower", "follower", "leader"]'
cluster_becomes 1 "all(.nodes[]; .hash == $(tail -n 1 "${MOUNTS[0]}/audit.jsonl" | jq .h))"
same "health" 2 "$(curl -sf "${URLS[2]}/_raft/health" | jq .node_id)"
freezable "a web server" "$(jq .daemon.pid "${MOUNTS[1]}/status.json")" "$(pgrep -P "$SUPERVISOR" -x lokt-web-1)"
play 1 start --port "${PORTS[0]}"
told "already runs at ${URLS[0]}"
DIR=$T/second play 1 start --port "${PORTS[0]}"
told "cannot use port ${PORTS[0]}"
play 1 stop --node-id 1
post 404 0 cluster/kill/3
post 404 0 cluster/pause/01
post 400 0 cluster/kill/1 '{"signal":9}'
post 409 0 mosaic/stop
for body in '{"rows":0}' '{"columns":1.5}' '{"seed":"1"}' '{"workers":1e99}'; do
	post 400 0 mosaic/start "$body"
done

echo kept >"${MOUNTS[0]}/files/note"
wal=$(get 0 cluster/wal-stats '.nodes[1].wal_bytes')
head -c 200000 /dev/urandom >"${MOUNTS[0]}/files/bulk"
cluster_becomes 0 ".nodes[1].wal_bytes | . > $wal + 190000 and . < 9000000"
for _ in {1..6}; do
	post 200 1 cluster/snapshot
done
snapshot=$(jq -r .file "$T/said")
same "snapshots" "5 $snapshot" "$(get 2 cluster/wal-stats '.snapshots | "\(length) \(last.file)"')"
check "a snapshot can be restored" "$(type -P etcdutl || echo etcdctl)" snapshot restore "$DIR/snapshots/$snapshot"

# ---- the mosaic survives an election and a killed leader ----

cluster_becomes 0 "$healthy"
post 200 0 mosaic/start '{"columns":12,"rows":8,"tile_ms":20}'
wait_until 10 mosaic_is 1 'all(.by_node[]; . > 0)' || fail "not all nodes paint: $(<"$DIR/mosaic.log")"
term=$(get 0 cluster/status .term)
post 200 0 cluster/force-election
a=$(jq .leader "$T/said") b=$(((a + 1) % 3)) c=$(((a + 2) % 3))
cluster_becomes $b ".term > $term"
curl -sN "${URLS[b]}/_playground/events/cluster" >"$T/stream" &
wait_until 5 grep -q '"quorum":true' "$T/stream" || fail "the stream is silent"
post 200 $b "cluster/kill/$a" '{"signal":"KILL"}'
refute "a killed node answers" curl -s "${URLS[a]}/_raft/health"
same "mounts" 2 "$(lib_mounts | wc -l)"
post 409 $b "cluster/pause/$a"
wait_until 5 grep -q "\"leader\":[$b$c].*\"state\":\"killed\"" "$T/stream" || fail "the stream has no new leader"
post 200 $b "cluster/restart/$a"
wait_until 20 mosaic_is $b '.state != "painting"'
same "the mosaic: $(tail -n 5 "$DIR/mosaic.log")" "verified 96 96 96 tiles" \
	"$(get $c mosaic '"\(.state) \(.by_node | add) \(.tiles | unique_by([.x, .y]) | length) \(.verdict[:8])"')"
same "the last tile's colour" "$(tail -n 1 "$DIR/mosaic/mosaic.ledger.jsonl" | jq '.rgb[]' | xargs)" \
	"$(get $b 'mosaic?from=95' '.tiles[].rgb' | base64 -d | od -An -tu1 | xargs)"
cluster_becomes "$a" "$healthy"

# ---- a partitioned leader misses a change, and catches up ----

a=$(get 0 cluster/status '.leader // 0') b=$(((a + 1) % 3)) c=$(((a + 2) % 3))
post 200 $b "cluster/partition/$a"
cluster_becomes "$a" ".quorum and (.nodes[$a] | .role == \"candidate\" and .health == \"desynced\" and .lag > 0)"
wait_until 5 touch "${MOUNTS[b]}/files/later" || fail "the majority cannot write"
refute "a change crosses the partition" test -e "${MOUNTS[a]}/files/later"
post 200 "$a" "cluster/restart/$a"
wait_until 10 test -e "${MOUNTS[a]}/files/later" || fail "the node does not catch up"

# ---- a crashed part comes back; the last node stays ----

web=$(pgrep -P "$SUPERVISOR" -x lokt-web-1)
kill -KILL "$web"
cluster_becomes 1 "$healthy"
post 200 0 mosaic/start
post 409 1 mosaic/start
post 200 2 mosaic/stop
check "the mosaic stops" wait_until 10 mosaic_is 1 '.state == "stopped" and .run == 2'
post 200 0 mosaic/start
wait_until 10 mosaic_is 1 '.painted > 0' || fail "no third run: $(<"$DIR/mosaic.log")"
post 200 0 cluster/kill/0
post 200 2 cluster/pause/1
web=$(pgrep -P "$SUPERVISOR" -x lokt-web-1)
wait_until 5 lib_stopped "$web" || fail "the node is not paused"
cluster_becomes 2 '.leader == null and (.quorum or .agree | not) and [.nodes[].state] == ["killed", "paused", "running"]'
env -C "$DIR" curl -s -m 20 --unix-socket relay:1 http://localhost/raft
refute "its relay keeps messages for it" test $? = 28
post 409 2 cluster/kill/2
told "last running node"
post 409 2 cluster/pause/2
post 503 2 cluster/force-election
post 503 2 cluster/snapshot
post 200 2 cluster/restart/1
cluster_becomes 1 .quorum

# ---- a killed supervisor leaves nothing, not even a paused node or the mosaic ----

post 200 2 cluster/pause/1
mapfile -t pids < <(family "$SUPERVISOR")
kill -KILL "$SUPERVISOR"
nothing_left "${pids[@]}"
play 3 status

# ---- nodes that start alone, at other ports, have the old data ----

playground_ports
"$PLAYGROUND" start --foreground --dir "$DIR" --node-id 2 --port "${PORTS[2]}" --peers "${PORTS[0]},${PORTS[1]}" >"$T/out" &
alone=$!
wait_until 5 "$PLAYGROUND" status --dir "$DIR" || fail "node 2 does not start"
play 1 start --node-id 1 --port "${PORTS[1]}" --peers "${PORTS[2]},${PORTS[0]}"
told "expect node 0 at port ${PORTS[0]}"
check "the example" "$lib_tree/examples/playground.sh" start --dir "$DIR" \
	--node-id 1 --port "${PORTS[1]}" --peers "${PORTS[0]},${PORTS[2]}"
cluster_becomes 2 '[.nodes[].health] == ["unhealthy", "healthy", "healthy"]'
same "the data" kept "$(<"${MOUNTS[2]}/files/note")"
post 409 1 cluster/restart/0
told "has not been started"
post 200 1 cluster/pause/2
play 0 status
told "node 2  paused"
mapfile -t pids < <(family $alone && family "$(awk '$2 == 1 { print $6 }' "$T/said")")
kill -INT $alone
wait $alone || fail "Ctrl-C ends it with $?"
touch "$DIR/mine"
play 0 clean
nothing_left "${pids[@]}"
same "clean keeps only the user's file" mine "$(ls -A "$DIR")"
DIR=$T/second play 0 clean
refute "clean keeps the directory" test -e "$T/second"
