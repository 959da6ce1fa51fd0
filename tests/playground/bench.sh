#!/usr/bin/env bash
# The playground's benchmark: its figures against the items' versions and against wrk, and runs with faults.
# shellcheck disable=SC2119,SC2154 # playground_start needs no flags; lib.sh sets lib_tree
. "$(dirname "$0")/lib.sh" || exit 1
. "$lib_tree/tests/playground/bench-lib.sh"
need wrk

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

counts() {
	bench --type mixed --rate 300 --duration 1s --payload-size 4096 --keep
	result_has "each planned request counts once" '.errors == 0 and .reads > 0 and .writes > 0 and
		.reads + .writes + .unsent == 300 and ([.histogram[].count] | add) == 300 and
		(.latency_ms | .p50 <= .p95 and .p95 <= .p99 and .p99 <= .max)'
	items_become 2 "([.items[].version - 1] | add) == $(jq '.writes + 0' "$T/result") and
		all(.items[]; .description | length == 4096)"
}

# The two tools do not start at the same instant, and a change of load in that gap hits only one. So it may be repeated.
agrees_with_wrk() {
	local outside
	"$PLAYGROUND" bench --dir "$DIR" --concurrency 24 --duration "$1s" --keep --detach || fail "no run starts"
	until [[ $(ask 0 /_playground/benchmark/status) != *preparing* ]]; do :; done
	outside=$(wrk_run "$1" 8)
	status_becomes 0 '.state == "finished"'
	echo "wrk: $outside; benchmark: $(jq -c '{ops_per_sec, errors, latency_ms}' "$T/result")"
	# In a closed loop, the mean latency is the number of connections divided by the rate.
	result_is "$outside as \$wrk | .errors + \$wrk.errors == 0 and all(.ops_per_sec, 24000 / .latency_ms.avg;
		. / \$wrk.ops_per_sec | . > 0.9 and . < 1.1)"
}

# The pause holds up only one request that was sent. The others are slow because they count from their planned time.
paused_node() {
	same "a run starts" 202 "$(order "$victim" benchmark/start '{"type":"read","rate":300,"concurrency":3,"duration_secs":120}')"
	status_becomes "$other" '.state == "running"'
	order "$other" "cluster/pause/$victim" >/dev/null
	wait_until 5 eval "! ask $victim /_raft/health -m 1.2" || fail "the node is not paused"
	order "$other" "cluster/restart/$victim" >/dev/null
	status_becomes "$victim" '.writes == 0 and .latency_ms.p99 > 500 and ([.histogram[-2:][].count] | add) > 40'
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
	order "$other" benchmark/stop >/dev/null
	wait_until 10 grep -q '"stopped".*"type":"write"' "$T/stream" || fail "the stream lacks the result"
	check "the stream has the progress" grep -q '"running".*"recent"' "$T/stream"
	items_become "$other" '.total == 0'
}

ends_with_the_playground() {
	bench --rate 10 --duration 5m &
	status_becomes "$other" '.state == "running"'
	playground_stop
	wait_until 10 gone $! || fail "the generator outlives the playground"
}

playground_start
refusals
counts
agrees_with_wrk 3 || agrees_with_wrk 5 || agrees_with_wrk 10 || fail "the benchmark and wrk differ by over a tenth"
other=$(ask 0 /_raft/health | jq '.leader // 0')
victim=$(((other + 1) % 3))
paused_node
killed_node
ends_with_the_playground
