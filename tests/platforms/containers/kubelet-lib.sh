# shellcheck shell=bash
# Starts the components of Kubernetes on the private machine of node-lib.sh. Their ports are in its network namespace.
# The control plane is at 10.88.0.1, and the machine with the number N at 10.88.N.1. A node imports $IMPORTS/*.tar.
IMPORTS=$T/imports

# await WHAT COMMAND…: waits for something that Kubernetes does. Each try may start kubectl, so they are few.
await() {
	local tries
	for ((tries = 0; tries < 600; tries++)); do
		! "${@:2}" >/dev/null 2>&1 || return 0
		sleep 0.3
	done
	fail "$1: not within three minutes
$(kubectl get pods -A 2>&1; kubectl get events -A --field-selector type=Warning 2>&1 | tail -n 8; find "$T" -maxdepth 2 -name kubelet.log -exec tail -n 3 {} +)"
}

# kubelet would set these for the real machine, and read its messages. It gets files of its own instead.
kernel_shield() {
	local setting file
	mount --bind /dev/null /dev/kmsg || return
	for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
		kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
		file=$(mktemp -p /run) && echo "${setting#*=}" >"$file" && mount --bind -o ro "$file" "/proc/sys/${setting%=*}" || return
	done
}

# network_make NUMBER
network_make() {
	mkdir -p "$T/cni"
	echo '{"cniVersion":"0.4.0","name":"pods","plugins":[{"type":"bridge","bridge":"pods",
		"ipam":{"type":"host-local","ranges":[[{"subnet":"10.88.0.0/16","rangeStart":"10.88.N.10","rangeEnd":"10.88.N.250"}]]}}]}' |
		sed "s/N/$1/g" >"$T/cni/pods.conflist"
	ip link add pods address "02:00:00:00:00:0$1" type bridge && ip addr add "10.88.$1.1/16" dev pods && ip link set pods up
}

# With AS_GKE set, a critical pod needs a quota.
api_start() {
	local token
	token=$(openssl rand -hex 16)
	echo "$token,admin,0,system:masters" >"$T/tokens"
	openssl genrsa -out "$T/accounts.key" 2048 2>/dev/null
	cat >"$T/admission.yaml" <<-END
		---
		{apiVersion: apiserver.config.k8s.io/v1, kind: AdmissionConfiguration, plugins: [{name: ResourceQuota, configuration:
		{apiVersion: apiserver.config.k8s.io/v1, kind: ResourceQuotaConfiguration, limitedResources: [{resource: pods, matchScopes:
		[{scopeName: PriorityClass, operator: In, values: [system-node-critical, system-cluster-critical]}]}]}}]}
	END
	etcd --data-dir /run/etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 \
		--listen-peer-urls http://127.0.0.1:2380 >"$T/api-etcd.log" 2>&1 &
	kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir "$T/certs" --bind-address 10.88.0.1 --secure-port 6443 \
		${AS_GKE:+"--admission-control-config-file=$T/admission.yaml"} \
		--advertise-address 10.88.0.1 --endpoint-reconciler-type none --token-auth-file "$T/tokens" --authorization-mode RBAC \
		--allow-privileged --service-cluster-ip-range 10.89.0.0/24 --service-account-issuer test \
		--service-account-key-file "$T/accounts.key" --service-account-signing-key-file "$T/accounts.key" \
		--disable-admission-plugins ServiceAccount --kubelet-preferred-address-types InternalIP >"$T/api.log" 2>&1 &
	export KUBECONFIG=$T/kubeconfig KUBECACHEDIR=$T/cache
	cat >"$KUBECONFIG" <<-END
		---
		{apiVersion: v1, kind: Config, current-context: test, contexts: [{name: test, context: {cluster: test, user: test}}],
		clusters: [{name: test, cluster: {server: "https://10.88.0.1:6443", certificate-authority: $T/certs/apiserver.crt}}],
		users: [{name: test, user: {token: "$token"}}]}
	END
}

# kubelet_start NUMBER: also starts containerd.
kubelet_start() {
	local image
	runtime_start
	for image in "$IMPORTS"/*.tar; do
		check "containerd takes $image" ctr images import "$image"
	done
	cat >"$T/kubelet.yaml" <<-END
		---
		{apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, address: 10.88.$1.1, healthzPort: 0,
		clusterDNS: [10.88.0.1], clusterDomain: cluster.local,
		authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}, authorization: {mode: AlwaysAllow},
		protectKernelDefaults: true, oomScoreAdj: 0, maxOpenFiles: $(ulimit -Hn), makeIPTablesUtilChains: false, hairpinMode: none,
		failSwapOn: false, failCgroupV1: false, cgroupDriver: cgroupfs, enforceNodeAllocatable: [], localStorageCapacityIsolation: false,
		evictionHard: {memory.available: 0%}, imageGCHighThresholdPercent: 100, resolvConf: "", volumePluginDir: $T/plugins,
		featureGates: {KubeletCrashLoopBackOffMax: true}, crashLoopBackOff: {maxContainerRestartPeriod: 2s}}
	END
	kubelet --kubeconfig "$KUBECONFIG" --config "$T/kubelet.yaml" --node-ip "10.88.$1.1" >"$T/kubelet.log" 2>&1 &
}

# Starts the control plane, and makes the image of a pod's sandbox and a stand-in for busybox. Debian's busybox has no flock.
control_start() {
	local controllers=daemonset,deployment,replicaset,statefulset,job,cronjob,garbagecollector,nodelifecycle,namespace
	controllers+=,resourcequota,disruption,endpointslice,persistentvolume-binder,pvc-protection,pv-protection
	network_make 0 || skip "cannot set up the network of a node here"
	api_start
	program_copy "$IMPORTS/pause" catatonit
	check "the image of a sandbox" image_make "$IMPORTS/pause" localhost/pause:1 '"catatonit","-P"'
	shell_copy "$IMPORTS/job" && rm -f "$IMPORTS/job/bin/flock" && program_copy "$IMPORTS/job" flock
	check "the image of the jobs" image_make "$IMPORTS/job" busybox:latest
	await "the API" kubectl get --raw /readyz
	kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 --flex-volume-plugin-dir "$T/plugins" \
		--controllers $controllers >"$T/controller.log" 2>&1 &
	kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 >"$T/scheduler.log" 2>&1 &
}

# Makes this machine a whole Kubernetes.
kubernetes_start() {
	kernel_shield || skip "cannot shield the kernel's settings here"
	control_start
	kubelet_start 0
	await "the node" kubectl wait --for condition=Ready node/node1 --timeout 10s
}

# container_of NAMESPACE POD CONTAINER: the id of a running container.
container_of() {
	kubectl -n "$1" get "$2" -o "jsonpath={.status.containerStatuses[?(@.name=='$3')].containerID}" | sed 's,.*/,,'
}
