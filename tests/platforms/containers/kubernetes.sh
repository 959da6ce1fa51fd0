#!/usr/bin/env bash
# Tests examples/kubernetes on a real kubelet: the unedited manifests refuse to give each node its own locks, the workloads
# run, and jobs survive an update from the last release, and a rollback. Rounds of faults follow, and then its README's steps for
# going back and for skipping a release. LOKT_NODE is `single` or `cluster`; a cluster has a second host outside Kubernetes.
# LOKT_ROUNDS is 6 by default, one round for each fault. A single node uses the release's manifests, which must work with
# today's image.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
need kubelet kube-apiserver kube-controller-manager kube-scheduler kubectl etcd openssl
read -r version commit < <(tail -n 1 "$lib_tree/tests/promises/releases.txt")
release=$("$lib_tree/tests/promises/build-release.sh" "$version") || case $? in
77) skip "${release#SKIP: }" ;;
*) fail "cannot build the release" ;;
esac
. "$lib_tree/tests/platforms/containers/node-lib.sh" || exit 1
[ -x "$CNI/bridge" ] || skip "no CNI plugins here"
. "$lib_tree/tests/platforms/containers/kubelet-lib.sh" || exit 1
. "$lib_tree/tests/harness/etcd-lib.sh" || exit 1
N=/run/lokt/mnt R=/run/lokt/referee
export LOKT_MOUNT=$N
manifests=today left_out=metrics
[ "${LOKT_NODE:-single}" != single ] || manifests=release

# apply TAG OPTIONS ALONE: the example of $manifests, with these values, and without the resources $left_out.
apply() {
	rm -rf "$T/example" && mkdir "$T/example"
	if [ $manifests = release ]; then
		git -C "$lib_tree" archive "$commit:examples/kubernetes" | tar -x -C "$T/example"
	else
		cp -r "$lib_tree/examples/kubernetes/." "$T/example"
	fi
	echo secret >"$T/example/password"
	sed -i "s|newTag: .*|newTag: ${IMAGE#*:}}|; /name: loktfs,/s|newTag: .*|newTag: $1}|; s|- LOKT_OPTIONS=|&$2|
		s/, \($left_out\).yaml//g; s|ALONE=no|ALONE=$3|; s|files: \[\]|files: [password]|" "$T/example/kustomization.yaml"
	check "the manifests apply" kubectl apply --warnings-as-errors -k "$T/example"
}

daemon_pod() { kubectl -n lokt get pods -l app=loktfs -o name; }
pod_is_gone() { [[ $(daemon_pod) != *"$1"* ]]; }
daemon_says() { kubectl -n lokt logs "$(daemon_pod)" | grep -F "$1"; }
serves() { [ "$(jq -r .daemon.version $N/status.json)" = "$1" ]; }
supervisor() { jq .daemon.supervisor_pid $N/status.json; }
is_new() { [ "$(supervisor)" -gt 0 ] && [ "$(supervisor)" != "$1" ]; }
has_waiters() { [ "$(jq '.waiters | length' "$N/status/$1.json")" -ge "$2" ]; }
workers() { pgrep -f '^/tools/lokt guard worker|^sleep 2147483647' -u 1000; }

# Both return when the next daemon serves.
daemon_kill() {
	set -- "$(supervisor)"
	check "the daemon's container is killed" ctr tasks kill -a -s KILL "$(container_of lokt "$(daemon_pod)" loktfs)"
	await "the container's restart" is_new "$1"
}
daemon_delete() {
	set -- "$(supervisor)" "$(daemon_pod)"
	kubectl -n lokt delete --wait=false "$2" >/dev/null
	await "the next pod of the daemon" is_new "$1"
	await "the end of its old pod" pod_is_gone "$2"
}

update_await() {
	check "the update rolls out" kubectl -n lokt rollout status daemonset/loktfs-update --timeout 3m
}

kubernetes_start
# The release's image has shared libraries, and the new one has none.
shell_copy "$T/old" && program_copy "$T/old" "$release/loktfs" usr/sbin && program_copy "$T/old" "$release/lokt" usr/bin
touch -d 2020-01-01 "$T/old/usr/sbin/loktfs"
git -C "$lib_tree" show "$commit:tools/packaging/image/loktfs-node" | install /dev/stdin "$T/old/usr/sbin/loktfs-node"
check "the image of the release" image_import "$T/old" localhost/lokt:old

# ---- as they come, the manifests refuse to give each node locks of its own ----

apply old '' no
await "the refusal" daemon_says "without cluster= each node has locks of its own"
refute "nothing is mounted" test -e $N/status.json

options='' alone=yes
if [ "${LOKT_NODE:-single}" = cluster ]; then
	etcd_start 1 --bcrypt-cost 4
	check "a user" etcd_ctl user add root:secret
	check "authentication" etcd_ctl auth enable
	options=cluster=test,$ETCD_OPTIONS,user=root,password_file=/etc/lokt/password,session_ttl=10s alone=no
fi
apply old "$options" $alone
await "the release serves" serves "$version"
update_await
await "one replica waits" has_waiters worker 1
await "and one works" pgrep -u 1000 -x sleep

# ---- an update and a restart keep the job and the waiter ----

before=$(workers) token=$(jq .holder.token $N/status/worker.json) old=$(supervisor)
apply "${IMAGE#*:}" "$options" $alone
update_await
check "the new version serves" serves "${IMAGE#*:}"
same "in the same mount" "$old" "$(supervisor)"
daemon_kill
same "the pod has its old image" localhost/lokt:old "$(kubectl -n lokt get "$(daemon_pod)" -o 'jsonpath={.spec.containers[0].image}')"
check "and runs the new program" serves "${IMAGE#*:}"
await "the waiter is back" has_waiters worker 1
daemon_delete
await "the waiter is back again" has_waiters worker 1
same "the hold" "$token" "$(jq .holder.token $N/status/worker.json)"
for pid in $before; do
	check "both replicas keep their processes" kill -0 "$pid"
done

# ---- a plain rollback stops the rollout, and the job does not notice ----

# Prints the exit code of the old image's update, once it has one.
update_code() {
	kubectl -n lokt get pods -l app=loktfs-update -o json | jq -e '.items[].status.initContainerStatuses[] |
		select(.image == "localhost/lokt:old") | (.state.terminated // .lastState.terminated).exitCode // empty' | grep .
}
check "the rollback" kubectl -n lokt rollout undo daemonset/loktfs-update
await "the old image's update" update_code
# The node must refuse the release even if that could read what is stored. In this test the release needs shared libraries, and
# the daemon's pod has had the new image, without them, since it was deleted.
same "the exit code of that update" 1 "$(update_code)"
check "the new version stays" serves "${IMAGE#*:}"
refute "the rollout ends" kubectl -n lokt rollout status daemonset/loktfs-update --timeout 5s
await "the reason" eval 'kubectl -n lokt logs -l app=loktfs-update -c update | grep "not upgraded"'
apply "${IMAGE#*:}" "$options" $alone
update_await
check "the new version still serves" serves "${IMAGE#*:}"
same "the hold after the rollback" "$token" "$(jq .holder.token $N/status/worker.json)"
for pid in $before; do
	check "both replicas keep their processes" kill -0 "$pid"
done

# ---- the workloads ----

code 2 why worker
pod=$(sed -n 's/^  held .* in pod jobs\/\(worker-[^ ]*\) .*/\1/p' "$T/said")
told "in pod jobs/worker-"
kubectl -n lokt exec "$(daemon_pod)" -- lokt status --mount $N >"$T/said"
told "pod jobs/$pod"
kubectl -n jobs exec "$pod" -c worker -- /tools/lokt doctor >"$T/said"
told " 0 failed"
same "doctor's warnings in a job's pod" "" "$(grep ^warn "$T/said" | grep -vE '^warn  (etcd|quorum) ')" # those are of the test's etcd
kubectl -n jobs delete --wait=false pod "$pod" >/dev/null
await "the other replica takes over" jq -e ".holder.token > $token" $N/status/worker.json
kubectl -n jobs create job --from cronjob/backup now >/dev/null
check "the CronJob runs" kubectl -n jobs wait --for condition=Complete job/now --timeout 3m
kubectl -n jobs logs job/now -c backup >"$T/said"
told "backup with token"

# ---- rounds: each fault hits a job while others wait. The referee is a flock of the kernel, outside Lokt ----

mkdir -m 777 $R && install -m 666 /dev/null $R/flock && install -m 666 /dev/null $R/log
cat >$R/work <<-'END'
	cd "${0%/*}" && exec 8<flock || exit
	flock -n 8 || echo overlap >>log
	echo "$LOKT_TOKEN $LOKT_OWNER" >>log
	until [ -e "end.$LOKT_TOKEN" ]; do sleep 0.1; done
END
loop='trap exit TERM; while :; do "$0" guard round -- sh "$1/work" & wait $!; sleep 0.1; done'
check "the contenders" kubectl -n jobs patch deployment worker --type json -p "$(jq -nc --arg loop "$loop" '[
	{op: "replace", path: "/spec/strategy", value: {type: "Recreate"}},
	{op: "replace", path: "/spec/template/spec/containers/0/command", value: ["sh", "-c", $loop, "/tools/lokt", "/lokt/referee"]}]')"
contenders=2
if [ -n "$options" ]; then
	echo secret >"$T/password"
	lokt_start "${options/\/etc\/lokt/$T},host=outside"
	LOKT_MOUNT=$M LOKT_OWNER=outside sh -c "$loop" "$LOKT" $R 2>"$T/outside.log" &
	outside=$! contenders=3
fi

# Sets `token` and `pod` once the holder's job works, and all others wait.
job_works() {
	read -r token pod < <(tail -n 1 $R/log) && [ ! -e "$R/end.$token" ] && has_waiters round $((contenders - 1)) &&
		[ "$(jq .holder.token $N/status/round.json)" = "$token" ]
}

pod_works() {
	await "round $round: a job, and its rivals in the queue" job_works
	[ "$pod" != outside ] || { touch "$R/end.$token" && pod_works; }
}

fault_delete() { kubectl -n jobs delete --wait=false pod "$pod" >/dev/null; }
fault_kill() { ctr tasks kill -s KILL "$(container_of jobs "pod/$pod" worker)"; }
fault_pause() {
	set -- "$(container_of jobs "pod/$pod" worker)"
	ctr tasks pause "$1" && sleep 2 && ctr tasks resume "$1" || return
	same "round $round: a paused job keeps its lock" "$token" "$(jq .holder.token $N/status/round.json)"
}
fault_update() {
	set -- "$(jq .daemon.pid $N/status.json)"
	kubectl -n lokt rollout restart daemonset/loktfs-update >/dev/null && update_await || return
	refute "round $round: the server is replaced" test "$1" = "$(jq .daemon.pid $N/status.json)"
	same "round $round: the job has its lock after an update" "$token" "$(jq .holder.token $N/status/round.json)"
}
is_running() { [ -n "$(kubectl -n jobs get pod "$pod" -o 'jsonpath={.status.containerStatuses[0].state.running}')" ]; }
has_ended() { [ "$(tail -n 1 $R/log)" != "$token $pod" ]; }

faults=(fault_delete fault_pause daemon_kill fault_kill fault_update daemon_delete)
for ((round = 0; round < ${LOKT_ROUNDS:-6}; round++)); do
	fault=${faults[round % ${#faults[@]}]}
	pod_works
	await "round $round: the pod's status" is_running
	$fault || fail "round $round: $fault failed"
	[[ $fault = fault_@(delete|kill) ]] || { sleep 1 && touch "$R/end.$token"; } # a rival has had its chance
	await "round $round: the next job after $fault" has_ended
	touch "$R/end.$token"
	refute "round $round: jobs overlap after $fault" grep overlap $R/log
done
pod_works
refute "the referee sees an overlap" flock -n $R/flock true
echo "$round rounds, $(wc -l <$R/log) jobs, no overlap, and no lock stayed"

# ---- going back as examples/kubernetes/README.md says ----

# follow TEXT: runs the page's block with this text.
follow() {
	"$MANUAL" block "$lib_tree/examples/kubernetes/README.md" "$1" >lines || fail "the page has no block with $1"
	check "the block with $1" sh -e lines
}
in_pod() { kubectl -n lokt exec ds/loktfs -- "$@"; }
has_no_pods() { [ -z "$(kubectl -n "$1" get pods -o name)" ]; }

# arrived VERSION: that version serves, with the state from before, and its next token is higher.
arrived() {
	check "$1 serves" serves "$1"
	same "the lease" "$lease" "$(jq .holder.token $N/status/kept.json)"
	same "the freeze and the file" "frozen data" "$(jq -r .state $N/status/deploy.json) $(<$N/files/f)"
	within "a new token" $((lease + 1)) $((1 << 53)) "$(in_pod lokt guard new --try -- sh -c 'echo $LOKT_TOKEN')"
}

check "the workloads stop" kubectl -n jobs delete deployment/worker cronjob/backup job/now
await "the end of their pods" has_no_pods jobs
if [ -n "$options" ]; then
	kill "$outside"
	LOKT_MOUNT=$M code 0 unmount --force
fi
check "some state" in_pod sh -c "lokt lock kept 1h && lokt freeze deploy 1h && echo data >$N/files/f"
lease=$(jq .holder.token $N/status/kept.json)
follow '>going-back.json'
ln -s "$lib_tree/examples" examples
follow uninstall
manifests=release left_out='metrics\|cronjob\|deployment' options=${options/cluster=test/cluster=back}
apply old "$options" $alone
update_await
follow '<going-back.json'
arrived "$version"

# ---- its steps for skipping a release ----

check "the daemons stop" kubectl -n lokt delete daemonset loktfs loktfs-update
await "the end of their pods" has_no_pods lokt
rm /var/lib/lokt/loktfs*
manifests=today
apply "${IMAGE#*:}" "$options" $alone
update_await
arrived "${IMAGE#*:}"
