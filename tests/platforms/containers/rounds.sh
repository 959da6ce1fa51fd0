#!/usr/bin/env bash
# The long proof of examples/kubernetes: drains, crashes, restarts of etcd, updates and rollbacks on three nodes.
# README.md has its rules. It measures times, so it needs an idle machine, and is no part of tools/test.
export LOKT_TEST_LIMIT=${LOKT_TEST_LIMIT:-7200} LOKT_NODES=3
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/platforms/containers/nodes-lib.sh" || exit 1
locks=(plain grace)
declare -A job=() longest=()

# The work is a child in a session of its own, which ignores SIGTERM and lacks the lock's descriptor.
# It keeps the referee's flock, and notes the time, so that the next job knows when this one ended.
job_write() {
	cat >"$R/job" <<-'END'
		cd /lokt/referee && exec 8>>"$1.flock" || exit
		flock -n 8 || echo "$1 $LOKT_TOKEN $NODE" >>overlaps
		read -r now _ </proc/uptime
		echo "$LOKT_TOKEN ${NODE#node} $now $(tail -n 1 "$1.beats")" >>"$1.log"
		eval "exec $LOKT_FD>&-"
		setsid sh -c 'trap "" TERM; while read -r now _ </proc/uptime; do echo "$now"; sleep 0.2; done' >>"$1.beats" &
		wait
	END
}

# contenders_add LOCK: a copy of the example's Deployment, with a replica on each node.
contenders_add() {
	kubectl -n jobs get deployment worker -o json | jq --arg lock "$1" '{app: $lock} as $app |
		.metadata = {name: $lock, namespace: "jobs"} | .spec.replicas = 3 | .spec.selector.matchLabels = $app |
		.spec.template.metadata.labels = $app | .spec.template.spec |= (
			.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution =
				[{topologyKey: "kubernetes.io/hostname", labelSelector: {matchLabels: $app}}] |
			.containers[0].env += [{name: "NODE", valueFrom: {fieldRef: {fieldPath: "spec.nodeName"}}}] |
			.containers[0].command |= (.[2] = $lock | .[:-2] + ["sh", "/lokt/referee/job", $lock] -
				if $lock == "plain" then ["--grace", "1m"] else [] end))' | check "the contenders" kubectl create -f -
}

last_job() { tail -n 1 "$R/$1.log"; }
node_of() { cut -d' ' -f2 <<<"${job[$1]}"; }
has_passed() { [ "$(last_job "$1")" != "${job[$1]}" ]; }

# contended LOCK: its last job has the lock, and two others wait.
contended() {
	on 1 cat "$N/status/$1.json" | jq -e ".holder.token == $(last_job "$1" | cut -d' ' -f1) and (.waiters | length) == 2"
}

settle() {
	local lock
	await "round $round: all pods" all_serve
	for lock in "${locks[@]}"; do await "round $round: the contenders for $lock" contended "$lock"; done
}

# passes LOCK FAULT: if the job was on the node of the fault, another one begins within the time in the table of its README.
passes() {
	local ms limit column=2
	[ "$(node_of "$1")" = "$node" ] || return 0
	[ "$1" = plain ] || column=3
	limit=$("$MANUAL" table "$lib_tree/examples/kubernetes/README.md" 'Outages and crashes' | grep "$2" | cut -f $column)
	await "round $round: the next job of $1" has_passed "$1"
	ms=$(grep -A 1 -xF "${job[$1]}" "$R/$1.log" | awk 'NR == 2 { printf "%d", ($3 - $4) * 1000 }')
	echo "	$1 passed on after $ms ms"
	within "round $round: the time in which $1 stayed after the $2" 0 $((${limit% s} * 1000)) "$ms"
	((ms <= ${longest[$1 after a $2]:-0})) || longest[$1 after a $2]=$ms
	ended+=" $1"
}

fault_drain() {
	check "the drain" kubectl drain "node$node" --ignore-daemonsets --delete-emptydir-data --timeout 3m
	passes plain drain
	passes grace drain
	refute "a second member can be evicted" kubectl drain "node$((node % 3 + 1))" --pod-selector app=etcd --dry-run=server --timeout 1s
	check "the node's return" kubectl uncordon "node$node"
}

fault_crash() {
	node_crash "$node"
	passes plain crash
	node_boot "$node"
	passes grace crash
}

fault_etcd_roll() {
	check "the restart" kubectl -n lokt rollout restart statefulset/etcd
	check "its end" kubectl -n lokt rollout status statefulset/etcd --timeout 5m
}

fault_etcd_outage() {
	etcd_scale 0
	await "round $round: the outage" ready loktfs 0
	etcd_scale 3
	ended+=" plain"
}

fault_update() { tag=next && roll_out $tag; }
fault_rollback() { tag=${IMAGE#*:} && roll_out "$tag"; }

nodes_start
follow secret.sh
job_write
for lock in "${locks[@]}"; do contenders_add "$lock"; done
round=0 tag=${IMAGE#*:}
settle

faults=(update drain crash etcd_roll rollback crash drain update etcd_outage rollback)
for ((round = 0; round < ${LOKT_ROUNDS:-50}; round++)); do
	for lock in "${locks[@]}"; do
		job[$lock]=$(last_job "$lock")
		refute "the referee would miss an overlap" flock -n "$R/$lock.flock" true
	done
	fault=${faults[round % ${#faults[@]}]} node=$(node_of "${locks[round % 2]}") ended='' before=$(restarts app=loktfs)
	echo "round $round, at $SECONDS s: $fault"
	"fault_$fault"
	settle
	refute "round $round: jobs overlap" cat "$R/overlaps"
	for lock in "${locks[@]}"; do
		[[ $ended = *$lock* ]] || refute "round $round: the job of $lock was ended needlessly" has_passed "$lock"
	done
	[ "$fault" = crash ] || same "round $round: the daemons' restarts" "$before" "$(restarts app=loktfs)"
	all_run "$tag"
done
for what in "${!longest[@]}"; do echo "longest for $what: ${longest[$what]} ms"; done | sort
echo "$round rounds, $(cat "$R"/*.log | wc -l) jobs, no overlap, and no lock stayed too long"
