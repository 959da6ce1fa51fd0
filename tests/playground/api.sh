#!/usr/bin/env bash
# The playground's API except items, as tables of requests. table.py describes the columns.
. "$(dirname "$0")/lib.sh" || exit 1
need python3 flock

table() {
	check "$1" python3 "${lib_self%/*}/table.py" "${PORTS[@]}"
}

# A node without peers has no quorum, so it never gets a mount.
playground_ports
lone_port=${PORTS[0]}
"$PLAYGROUND" start --foreground --dir "$T/lone" --node-id 0 --port "$lone_port" --peers "${PORTS[1]},${PORTS[2]}" \
	>>"$T/daemon.log" 2>&1 &
playground_ports
playground_start
locks=/_playground/locks cluster=/_playground/cluster mosaic=/_playground/mosaic events=/_playground/events
M=${MOUNTS[0]}
echo private >"$T/outside.html"

table "the page and the routes" <<EOF
0 GET /                 | | | 200 | text == open("$lib_tree/tools/demos/playground/page/index.html").read()
1 GET /                 | | | 200 | "default-src 'none'" in (p := headers["Content-Security-Policy"]) and "${URLS[2]}" in p and "unsafe" not in p
2 GET /style.css?x=1    | | | 200 | "text/css" in headers["Content-Type"] and headers["X-Content-Type-Options"] == "nosniff"
0 GET /lib/types.js     | | | 200 | "text/javascript" in headers["Content-Type"]
0 HEAD /                | | | 200 | int(headers["Content-Length"]) > 0
0 GET $locks            | | | 200 | headers["Connection"] != "close"
0 GET /lib              | | | 404 |
0 GET /absent.js        | | | 404 |
0 GET /../page/app.js   | | | 404 |
0 GET /%2e%2e%2fpage/app.js | | | 404 |
0 GET /$T/outside.html  | | | 404 |
0 GET /app.js%00.png    | | | 400! |
0 GET /%c0%af           | | | 400 |
0 GET $locks?q=%ed%a0%80 | | | 400 |
0 GET /%C3%A4%25s       | | | 404 | "/ä%s" in text
0 POST /                | | | 404 |
0 DELETE $locks         | | | 405 | headers["Allow"] == "GET"
0 GET $cluster/kill/1   | | | 405 | headers["Allow"] == "POST"
0 GET $events/other     | | | 404 |
0 GET $events/replication | Last-Event-ID: x | | 400 |
0 GET $events/replication?last_event_id=-1 | | | 400 |
0 GET $events/replication?last_event_id=99999999999999999999 | | | 400 |
EOF

table "other sites" <<EOF
0 GET $locks | Origin: ${URLS[1]}                   | | 200 | headers["Access-Control-Allow-Origin"] == "${URLS[1]}"
0 GET /none  | Origin: http://127.0.0.1:${PORTS[2]} | | 404 | "ETag" in headers["Access-Control-Expose-Headers"]
0 GET $locks | Origin: http://localhost:$lone_port  | | 403 | "Access-Control-Allow-Origin" not in headers
0 GET $locks | Origin: ${URLS[0]}.invalid           | | 403 |
0 GET $locks | Origin: null                         | | 403 |
0 GET $locks | Host: localhost:${PORTS[0]}          | | 200 |
0 GET /      | Host: other.invalid:${PORTS[0]}      | | 403 |
0 GET $locks | Sec-Fetch-Site: same-origin          | | 200 |
0 GET $locks | Sec-Fetch-Site: same-site; Sec-Fetch-Dest: script    | | 403 |
0 GET /      | Sec-Fetch-Site: cross-site; Sec-Fetch-Dest: iframe   | | 403 |
0 GET /      | Sec-Fetch-Site: cross-site; Sec-Fetch-Dest: document | | 200 |
0 OPTIONS $locks/take | Origin: ${URLS[2]}           | | 204 | headers["Access-Control-Allow-Methods"] == "POST"
0 OPTIONS $locks/take | Origin: http://other.invalid | | 403 |
0 GET $events/cluster | Origin: http://other.invalid | | 403 |
0 POST $locks/freeze  | Origin: http://other.invalid | {"name":"a","seconds":600} | 403 |
EOF

table "bad bodies" <<EOF
0 POST $locks/thaw   | | {"name":                          | 400 | "invalid JSON" in text
0 POST $locks/thaw   | | {"name":"a"} x                    | 400 | "invalid JSON" in text
0 POST $locks/thaw   | | ="[" * 100000                     | 400 | "invalid JSON" in text
0 POST $locks/thaw   | | []                                | 400 | "not an object" in text
0 POST $locks/thaw   | | {"name":"a\u0000b"}               | 400 | "invalid character" in text
0 POST $locks/thaw   | | {"name":"a\uzzzzb"}               | 400 | "invalid character" in text
0 POST $locks/thaw   | | =b'{"name":"a"}\0'                | 400 | "invalid character" in text
0 POST $locks/thaw   | | =b'{"name":"\xe2\x82"}'           | 400 | "invalid character" in text
0 POST $locks/thaw   | | ='{"name":"a"}'.rjust(131072)     | 404 | "a is not frozen" in text
0 POST $locks/thaw   | | ='{"name":"a"}'.rjust(131073)     | 413 |
0 POST $locks/thaw   | | =iter([b'{"name"', b':"a"}'])     | 404 | "a is not frozen" in text
0 POST $locks/thaw   | | =iter([b" " * 1000] * 200)        | 413 |
0 POST $locks/thaw   | Content-Length: 99999999999 |       | 413 |
0 POST $locks/take   | |                                   | 400 | "name is missing" in text
0 POST $locks/take   | | {"name":7,"seconds":1}            | 400 | json["field"] == "name"
0 POST $locks/take   | | {"name":"a@shared","seconds":1}   | 400 | json["field"] == "name"
0 POST $locks/take   | | {"name":"run/a","seconds":1}      | 400 | json["field"] == "name"
0 POST $locks/take   | | ='{"name":"%s"}' % ("a" * 129)    | 400 | json["field"] == "name"
0 POST $locks/thaw   | | {"name":"run/../a"}               | 400 | json["field"] == "name"
0 POST $locks/take   | | {"name":"a","seconds":"1"}        | 400 | json["field"] == "seconds"
0 POST $locks/take   | | {"name":"a","seconds":0}          | 400 | json["field"] == "seconds"
0 POST $locks/take   | | {"name":"a+","seconds":1}         | 400 | json["field"] == "name"
0 POST $locks/take   | | {"name":"--help","seconds":1}     | 400 | json["field"] == "name"
0 POST $locks/take   | | {"name":"a","seconds":1,"then":"b c"}  | 400 | json["field"] == "then"
0 POST $locks/take   | | {"name":"a","seconds":1,"ttl":0}       | 400 | json["field"] == "ttl"
0 POST $locks/take   | | {"name":"a","seconds":1,"shared":1}    | 400 | json["field"] == "shared"
0 POST $locks/take   | | {"name":"a","seconds":1,"slots":1.5}   | 400 | json["field"] == "slots"
0 POST $locks/take   | | {"name":"a","seconds":1,"slots":2,"shared":true} | 400 | json["field"] == "slots"
0 POST $locks/take   | | {"name":"a+b","seconds":1,"lease":true} | 400 | json["field"] == "lease"
0 POST $locks/take   | | {"name":"a","seconds":1,"every":"1s"}  | 400 | json["field"] == "every"
0 POST $locks/take   | | {"name":"a","seconds":1,"overdue":0}   | 400 | json["field"] == "overdue"
0 POST $locks/take   | | {"name":"a","seconds":1,"exit":256}    | 400 | json["field"] == "exit"
0 POST $locks/take   | | {"name":"a","seconds":1,"exit":"0;ls"} | 400 | json["field"] == "exit"
0 POST $locks/take   | | {"name":"a","seconds":1,"lease":true,"every":1}   | 400 | json["field"] == "lease"
0 POST $locks/take   | | {"name":"a","seconds":1,"lease":true,"overdue":1} | 400 | json["field"] == "lease"
0 POST $locks/take   | | {"name":"a","seconds":1,"lease":true,"exit":0}    | 400 | json["field"] == "lease"
0 POST /_playground/jobs/ack | | {"name":"--all"}          | 400 | json["field"] == "name"
0 POST /_playground/jobs/ack | | {"name":"unknown"}        | 404 | json["field"] == "name"
0 GET $locks/why     | |                                   | 400 | json["field"] == "name"
0 GET $locks/why?name=--json | |                           | 400 | json["field"] == "name"
0 GET $locks/jobs/0  | |                                   | 404 |
0 GET $locks/jobs/x  | |                                   | 404 |
0 GET /_playground/benchmark/status?from=-1 | |            | 400 | json["field"] == "from"
0 POST $locks/freeze | | {"name":"a","seconds":1e999}      | 400 | json["field"] == "seconds"
0 POST $locks/freeze | | {"name":"a","seconds":9,"reason":"a\nb"} | 400 | json["field"] == "reason"
0 POST $locks/freeze | | {"name":"a","seconds":9,"reason":"and so"} | 400 | "begin with 'and'" in json["error"]
0 POST $locks/freeze | | ='{"name":"a","seconds":9,"reason":"%s"}' % ("a" * 128) | 400 | json["field"] == "reason"
0 POST $locks/break  | | {"name":"a"}                      | 400 | json["field"] == "token"
0 POST $locks/break  | | {"name":"a","token":1.5}          | 400 | json["field"] == "token"
0 GET $locks         | |                                   | 200 | json["freezes"] == []
EOF

a='{lock["name"]: lock for lock in json["locks"]}["a"]'
table "a holder, a waiter and a freeze" <<EOF
0 POST $locks/take   | | {"name":"a","seconds":600}  | 202    |
2 GET $locks         | |                             | 200... | ${a}["holder"]["host"] == "node0"
2 POST $locks/freeze | | {"name":"a","seconds":600,"reason":"5 minutes <ä>"} | 200 |
1 GET $locks         | |                             | 200... | [(f["ttl_ms"], f["reason"]) for f in json["freezes"]] == [(600000, "5 minutes <ä>")]
1 POST $locks/take   | | {"name":"a","seconds":0.05} | 202    |
0 GET $locks         | |                             | 200... | ${a}["waiters"][0]["owner"] == "node-1"
0 GET $locks/why?name=a | |                          | 200    | json["exit"] == 2 and "held by node-0" in json["output"]
0 POST $locks/thaw   | | {"name":"a"}                | 200    | json["message"] == "a is thawed" and json["notice"] == "Unfroze a."
0 POST $locks/thaw   | | {"name":"a"}                | 404    |
0 POST $locks/break  | | {"name":"a","token":999999} | 409    |
EOF
exec 9>"$M/run/job"
flock 9
table "breaking, and locks on files" <<EOF
2 POST $locks/break  | | {"name":"a","token":$(status a .holder.token)} | 200 |
0 POST $locks/break  | | {"name":"run/job","token":$(status run%2Fjob .holder.token)} | 200 |
0 POST $locks/freeze | | {"name":"run/job","seconds":0.05} | 200    |
0 POST $locks/freeze | | {"name":"@all","seconds":600}     | 200    |
0 POST $locks/thaw   | | {"name":"@all"}                   | 200    |
0 GET $locks         | |                                   | 200... | json == {"locks": [], "freezes": []}
EOF
exec 9>&-
check "the waiter had its turn" wait_until 5 happened '.event == "release" and .name == "a" and .owner == "node-1"'
table "the limit of takers" <<EOF
$(yes "2 POST $locks/take | | {\"name\":\"b\",\"seconds\":600} | 202 |" | head -n 64)
2 POST $locks/take | | {"name":"b","seconds":600} | 429 |
2 GET $locks/why?name=b | |                        | 200 | "lokt why b" in json["command"]
0 GET $locks | | | 200... | len(json["locks"][0]["waiters"]) == 63
EOF
jobs=$(status b '.holder.pid, .waiters[].pid')
# Without a HOME, lokt why would show visitors the last lines in the account's home folder.
check "its commands have no home" grep -qzx HOME=/nonexistent "/proc/${jobs%%$'\n'*}/environ"

reason="it's \$HOME; \`date\`"
line=$(jq -n --arg reason "$reason" '{name: "c", seconds: 600.5, $reason}' | curl -sf --json @- "${URLS[0]}$locks/freeze" | jq -r .command)
rm "$M/freezes/c"
check "a shell line runs" sh -c "$line"
check "and makes the same freeze" test "$(status c '.freeze | "\(.ttl_ms) \(.reason)"')" = "600500 $reason"

for i in {1..30}; do code 0 guard "filler$i" --mount "$M" -- true; done
table "the board, which is longer than a job's output may be" <<EOF
1 POST $locks/take           | | {"name":"j","seconds":0.01,"every":600,"overdue":600,"exit":7} | 202 | "--try" in json["command"]
0 GET /_playground/jobs      | |              | 200... | json["jobs"][0]["trouble"] and json["jobs"][0]["last"]["exit"] == 7
0 POST /_playground/jobs/ack | | {"name":"j"} | 200    |
0 GET /_playground/jobs      | |              | 200    | len(text) > 8192 and not any(job["trouble"] for job in json["jobs"])
EOF

table "the mosaic" <<EOF
0 GET $mosaic         | | | 200    | json["state"] == "idle"
0 GET $mosaic?from=x  | | | 400    | json["field"] == "from"
0 GET $mosaic?from=-1 | | | 400    | json["field"] == "from"
1 POST $mosaic/start  | | | 200    |
2 GET $mosaic?from=0  | | | 200... | len(json["tiles"][0]["rgb"]) == json["tile_px"] ** 2 * 4
0 POST $mosaic/stop   | | | 200    |
1 GET $mosaic         | | | 200... | json["state"] in ("stopped", "verified")
EOF

table "the cluster" <<EOF
1 GET /_raft/health            | | | 200... | json["node_id"] == 1 and json["health"] == "healthy"
2 GET $cluster/status          | | | 200... | json["quorum"] and json["agree"] and len(json["nodes"]) == 3
0 POST $cluster/kill/3         | | | 404    |
0 POST $cluster/restart/x      | | | 404    |
0 POST $cluster/pause/-1       | | | 404    |
0 POST $cluster/partition/     | | | 404    |
0 POST $cluster/kill/1/2       | | | 404    |
0 POST $cluster/kill/1         | | {"signal":"HUP"} | 400 | json["field"] == "signal"
0 POST $cluster/snapshot       | | | 200    | json["message"]
1 GET $cluster/wal-stats       | | | 200... | json["snapshots"][0]["bytes"] > 0 and json["nodes"][2]["wal_bytes"] > 0
0 POST $cluster/force-election | | | 200    | json["message"]
0 POST $cluster/pause/2        | | | 200    |
1 GET $cluster/status          | | | 200... | json["nodes"][2]["state"] == "paused"
0 POST $cluster/restart/2      | | | 200    |
1 GET $cluster/status          | | | 200... | json["nodes"][2]["state"] == "running"
0 POST $cluster/partition/2    | | | 200    |
1 GET $cluster/status          | | | 200... | json["nodes"][2]["state"] == "partitioned"
0 POST $cluster/kill/2         | | {"signal":"KILL"} | 200 |
1 GET $cluster/status          | | | 200... | json["nodes"][2]["state"] == "killed" and json["nodes"][2]["sync_percent"] == 0
EOF
for job in $jobs; do
	wait_until 5 gone "$job" || fail "job $job outlives its node"
done

PORTS=("$lone_port")
wait_until 10 curl -sf "http://localhost:$lone_port/" || fail "a node without a mount serves no page"
# During each attempt to join, the mount blocks and the circuit opens. The first row waits until one has failed.
table "a node without a mount" <<EOF
0 GET $locks          | |                          | 503... | "not running" in text and headers["Retry-After"]
0 POST $locks/take    | | {"name":"a","seconds":1} | 503 |
0 POST $locks/freeze  | | {"name":"a","seconds":1} | 503 |
0 POST $locks/thaw    | | {"name":"a"}             | 503 |
0 GET $locks/why?name=a | |                        | 503 |
0 POST $locks/break   | | {"name":"a","token":1}   | 503 |
0 GET /_playground/jobs | |                        | 503 |
0 GET $cluster/status | |                          | 200 | not json["quorum"]
EOF
check "that node stops" "$PLAYGROUND" stop --dir "$T/lone"
