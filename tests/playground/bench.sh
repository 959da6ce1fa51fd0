#!/usr/bin/env bash
# The playground's benchmark: its figures against the items' versions, and runs with faults.
# shellcheck disable=SC2119,SC2154 # playground_start needs no flags; lib.sh sets lib_tree
. "$(dirname "$0")/lib.sh" || exit 1
. "$lib_tree/tests/playground/bench-lib.sh"
need pgrep

result_is() { [ "$(jq "$1" "$T/result")" = true ]; }
result_has() { result_is "$2" || fail "$1: $(<"$T/result")"; }
status_is() { ask "$1" /_playground/benchmark/status >"$T/result" && result_is "$2"; }
status_becomes() { wait_until 10 status_is "$@" || fail "never $2: $(<"$T/result")"; }
items_are() { [ "$(ask "$1" '/api/items?limit=100' | jq "$2")" = true ]; }
items_become() { wait_until 5 items_are "$@" || fail "the items never have $2"; }

refusals() {
	local body
	for body in '"type":"x"' '"concurrency":0' '"duration_secs":301' '"payload_size":1.5' '"rate":"1"' '"url":1'; do
		same "$body is refused" 400 "$(order 0 benchmark/start "{$body}")"
	done
	"$PLAYGROUND" bench --dir "$DIR" --duration 6m 2>/dev/null
	same "a long run is refused" 64 $?
	status_becomes 1 '.state == "idle"'
}

# A busy machine can stall a node, so requests may be refused or late. Any other error is a fault.
only_stalls='(.errors == 0 or (.trouble | test("replied 503|in time")))'
least=0 most=0

# versions_follow: the items gained one version for the start of each run, and one for each write. A failed write may count.
versions_follow() {
	least=$((least + $(jq '64 + .writes' "$T/result")))
	most=$((most + $(jq '64 + .writes + .errors' "$T/result")))
	items_become 2 "([.items[].version] | add | . >= $least and . <= $most)"
}

fixed_rate() {
	bench --type mixed --rate 300 --duration 1s --payload-size 4096 --keep
	result_has "each planned request counts once" "$only_stalls"' and .state == "finished" and .elapsed_secs == 1 and
		.reads + .writes + .errors + .unsent == 300 and
		(([.histogram[].count] | add) as $timed | $timed <= 300 and $timed >= 300 - .errors) and
		(.latency_ms | .p50 <= .p95 and .p95 <= .p99 and .p99 <= .max)'
	versions_follow
	items_become 2 'all(.items[]; .description | length == 4096)'
}

# Each connection has one request open from the start until its first reply after the end. Both figures follow from that.
closed_loop() {
	"$PLAYGROUND" bench --dir "$DIR" --type mixed --concurrency 24 --duration 5m --keep --detach || fail "no run starts"
	status_becomes 0 '.state == "running" and .reads > 200 and .writes > 200'
	order 0 benchmark/stop >/dev/null
	status_becomes 0 '.state == "stopped"'
	result_has "the nodes add up" "$only_stalls"' and (.by_node | add) == .reads + .writes'
	result_has "the rate is the count over the time" \
		'.reads + .writes - (.ops_per_sec * .elapsed_secs | round) | . >= 0 and . <= 24'
	result_has "the latencies fill the time" '.errors > 0 or (.latency_ms.max as $max |
		(.reads + .writes) * .latency_ms.avg / 24 - .elapsed_secs * 1000 | fabs <= $max)'
	versions_follow
}

# The pause holds up only one request that was sent. The others are slow because they count from their planned time.
paused_node() {
	same "a run starts" 202 "$(order "$victim" benchmark/start '{"type":"read","rate":300,"concurrency":3,"duration_secs":120}')"
	status_becomes "$other" '.state == "running"'
	order "$other" "cluster/pause/$victim" >/dev/null
	wait_until 5 lib_stopped "$(pgrep -P "$SUPERVISOR" -x "lokt-web-$victim")" || fail "the node is not paused"
	sleep 1.2 # 70 of its requests are then over 500 ms late, and more if the pause lasts longer
	order "$other" "cluster/restart/$victim" >/dev/null
	status_becomes "$victim" '.writes == 0 and .latency_ms.max > 500 and ([.histogram[-2:][].count] | add) > 40'
	order "$other" benchmark/stop >/dev/null
	status_becomes "$other" '.state == "stopped"'
}

killed_node() {
	ask "$other" /_playground/events/benchmark -N >"$T/stream" 2>/dev/null &
	cluster_becomes "$other" 'all(.nodes[]; .state == "running")'
	same "a run starts" 202 "$(order "$victim" benchmark/start '{"rate":200,"concurrency":6,"duration_secs":120}')"
	same "a second run is refused" 409 "$(order "$other" benchmark/start)"
	status_becomes "$other" 'all(.by_node[]; . > 0)'
	order "$other" "cluster/kill/$victim" '{"signal":"KILL"}' >/dev/null
	status_becomes "$other" '.errors > 0'
	status_becomes "$other" ".writes > $(jq '.writes + 50' "$T/result")"
	wait_until 10 grep -q '"running".*"recent"' "$T/stream" || fail "the stream lacks the progress"
	order "$other" benchmark/stop >/dev/null
	wait_until 10 grep -q '"stopped".*"type":"write"' "$T/stream" || fail "the stream lacks the result"
	items_become "$other" '.total == 0'
}

# The killed node has missed more entries than etcd keeps, so it gets a snapshot.
long_absence() {
	until [ "$(ask "$other" /_playground/cluster/status | jq "[.nodes[].commit_index] | max - min")" -gt 6500 ]; do
		bench --concurrency 2 --duration 2s
	done
	order "$other" "cluster/restart/$victim" >/dev/null
	wait_until 20 cluster_is "$other" '.agree and all(.nodes[]; .health == "healthy")' || fail "the node does not catch up"
}

# Sets `floor` to the version of an item that it has deleted. It fails if a node stalls, and can then be repeated.
floor_raise() {
	local id=00000000-0000-4000-8000-000000000000
	ask 0 /api/items/$id -X DELETE
	floor=$(ask 0 /api/items --json '{"id":"'$id'","name":"floor"}' | jq -e '.version') && ask 0 /api/items/$id -f -X DELETE
}

# New items start above the deleted one. The supervisor goes first, so it restarts nothing. Only the generator is left to count the replies.
all_killed() {
	local pids node floor
	wait_until 10 floor_raise || fail "no item can be created and deleted"
	"$PLAYGROUND" bench --dir "$DIR" --json --concurrency 200 --duration 5m --keep >"$T/last" 2>/dev/null &
	wait_until 30 status_is 0 '.state == "running" and .writes > 15000' || fail "the run is too slow"
	mapfile -t pids < <(pgrep -P "$SUPERVISOR" '^(etcd|loktfs|lokt-(web|relay)-.)$')
	kill -KILL "$SUPERVISOR" "${pids[@]}"
	wait $!
	playground_stop
	playground_start
	least=$(jq '64 + .writes' "$T/last") most=$(jq '64 + .writes + .errors' "$T/last")
	for node in 0 1 2; do
		items_become $node "([.items[].version] | add - 64 * $floor | . >= $least and . <= $most)"
	done
}

ends_with_the_playground() {
	bench --rate 10 --duration 5m &
	status_becomes "$other" '.state == "running"'
	playground_stop
	wait_until 10 gone $! || fail "the generator outlives the playground"
}

playground_start
refusals
fixed_rate
closed_loop
other=$(ask 0 /_raft/health | jq '.leader // 0')
victim=$(((other + 1) % 3))
paused_node
killed_node
long_absence
all_killed
ends_with_the_playground
