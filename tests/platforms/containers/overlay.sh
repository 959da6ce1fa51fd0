#!/usr/bin/env bash
# Runs the commands for Kubernetes in examples/kubernetes/README.md and etcd.md as printed, from the installation to the removal.
# With LOKT_NODES=3 it also replaces a member of etcd, and installs again.
export LOKT_TEST_LIMIT=${LOKT_TEST_LIMIT:-1800}
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
need kube-prometheus curl
. "$lib_tree/tests/platforms/containers/nodes-lib.sh" || exit 1

in_pod() { kubectl -n lokt exec ds/loktfs -- lokt "$@"; }
waiting() { on 1 cat "$N/status/$1.json" | jq -e ".waiters | length == $2"; }
secret_fetch() { kubectl -n lokt get secret etcd-client -o json | jq -r ".data[\"$1\"]" | base64 -d >"$1"; }
logged() { kubectl -n lokt logs -l app=loktfs | grep -F "$1"; }
query_is() { [ "$(curl -s 127.0.0.1:9090/api/v1/query --data-urlencode "query=$1" | jq -r '.data.result[0].value[1]')" = "$2" ]; }
count=${LOKT_NODES:-1}

nodes_start
sed -i 's/cluster=prod/&,session_ttl=10s/' examples/kubernetes-etcd/kustomization.yaml # so that the daemons notice an outage soon
sed -i 's/LOKT_JOBS, value: ""/LOKT_JOBS, value: "backup, report"/' examples/kubernetes/metrics.yaml
follow secret.sh
refute "a warning" grep -i warning said
await "all pods" all_serve
await "a replica waits" waiting worker 1
same "restarts while etcd came up" "" "$(restarts 'app in (loktfs, loktfs-update, worker)' | grep ' [1-9]')"

# ---- etcd admits only the daemons, also after a renewal ----

secret_fetch ca.crt && secret_fetch tls.crt && mv tls.crt first.crt
check "the renewal" examples/kubernetes-etcd/secret.sh
secret_fetch tls.crt && secret_fetch tls.key
refute "it makes a new certificate" cmp first.crt tls.crt
address=$(kubectl -n lokt get pod etcd-0 -o 'jsonpath={.status.podIP}')
ask() { curl -sSf --cacert ca.crt --connect-to "::$address:" "https://etcd-0.etcd.lokt.svc:$1/version" "${@:2}"; }
check "a daemon" ask 2379 --cert tls.crt --key tls.key
refute "a client without a certificate" ask 2379
refute "a daemon as a peer" ask 2380 --cert tls.crt --key tls.key

# ---- the workloads wait through a freeze and an outage, and nothing restarts ----

check "a freeze" in_pod freeze @all 1h
check "new replicas" kubectl -n jobs delete pods -l app=worker
check "a run of the CronJob" kubectl -n jobs create job --from cronjob/backup now
await "both replicas wait" waiting worker 2
await "the run waits" waiting backup 1
before=$(restarts 'app!=etcd')
etcd_scale 0
await "no daemon is Ready without etcd" ready loktfs 0
mapfile -t probe < <(kubectl -n lokt get ds/loktfs -o json | jq -r '.spec.template.spec.containers[0].livenessProbe.exec.command[]')
check "the daemon counts as alive" kubectl -n lokt exec ds/loktfs -- "${probe[@]}"
etcd_scale 3
await "the end of the outage" all_serve
check "the thaw" in_pod unfreeze @all
check "the run" kubectl -n jobs wait --for condition=Complete job/now --timeout 3m
await "a replica works" waiting worker 1
same "the pods and their restarts" "$before" "$(restarts 'app!=etcd')"

# ---- an update, the operator's commands, and a rollback ----

roll_out next
follow 'lokt why' '1s/$/ || [ $? = 2 ]/'
told "worker is held"
told "lokt and loktfs are ${IMAGE#*:} (${commits[next]})"
refute "doctor advises a downgrade" grep -e --upgrade said
check "the export" jq -e .version lokt.json
roll_out "${IMAGE#*:}"
follow '-c update'
told "serves $N"

# ---- the snapshot before an upgrade of etcd ----

follow port-forward
check "it has the cluster" grep -q lokt/@checkpoints/prod etcd.db

# ---- Prometheus ----

sed -i "s|role: pod|&, kubeconfig_file: $KUBECONFIG|; 1i global: {scrape_interval: 5s}" examples/kubernetes/prometheus.yml
kube-prometheus --config.file examples/kubernetes/prometheus.yml --web.listen-address 127.0.0.1:9090 >prometheus.log 2>&1 &
await "a scrape of each node" query_is 'sum(lokt_log_writable{app="lokt-metrics",instance=~"node."})' "$count"
await "the last run" query_is 'max(lokt_last_status{name="backup"})' 0
await "a job that never ran" query_is 'max(lokt_last_status{name="report"})' 3

if [ "$count" != 1 ]; then
	follow 'member remove'
	await "the new member" all_serve
fi

# ---- a daemon with a wrong port mounts, but is not Ready ----

sed -i 's/lokt.svc/&:2378/g' examples/kubernetes-etcd/kustomization.yaml
follow secret.sh '2!d'
check "a new pod" kubectl -n lokt delete pods -l app=loktfs --field-selector spec.nodeName=node1
await "its reason" logged :2378
await "its mount" query_is 'lokt_log_writable{instance="node1"}' 0
refute "it is Ready" kubectl -n lokt wait --for condition=Ready pods -l app=loktfs --timeout 8s
sed -i 's/:2378//g' examples/kubernetes-etcd/kustomization.yaml

# ---- uninstalling ----

follow uninstall '2!d'
await "the refusal to erase a state in use" eval 'kubectl -n lokt-erase logs ds/erase -c erase | grep "still runs"'
if [ "$count" != 1 ]; then
	follow uninstall '4!d'
	follow uninstall '1!d'
	follow secret.sh 3d
	await "the refusal of a new etcd" logged "empty state directory"
	check "no daemon is Ready" ready loktfs 0
fi
follow uninstall
same "what stays on the nodes" "" "$(find node*/var/lib/lokt -name node -o -name 'loktfs*')"
if [ "$count" != 1 ]; then
	volumes_add
	follow secret.sh
	follow 'import - <lokt.json'
	await "the workloads that stayed" waiting worker 1
fi
check "a job of the user's stays" kubectl -n jobs get job/now
follow claim.yaml
refute "the namespace of the jobs" kubectl get namespace jobs
