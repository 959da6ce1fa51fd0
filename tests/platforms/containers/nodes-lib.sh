# shellcheck shell=bash
# A Kubernetes whose nodes are machines inside the test's machine, with DNS and volumes. Source it after lib.sh.
# Each node has a noexec /var/lib, which survives a crash, and sees the folder $R at /run/lokt/referee. Services have no proxy.
#
#	$NODES   the numbers of the nodes: as many as LOKT_NODES, or one       $T/examples   a copy, for the lines of its pages

need kubelet kube-apiserver kube-controller-manager kube-scheduler kubectl coredns etcd etcdctl openssl
. "$lib_tree/tests/platforms/containers/node-lib.sh" || exit 1
[ -x "$CNI/bridge" ] || skip "no CNI plugins here"
. "$lib_tree/tests/platforms/containers/kubelet-lib.sh" || exit 1
NODES=$(seq "${LOKT_NODES:-1}") R=$T/referee N=/run/lokt/mnt
export AS_GKE=yes
declare -a node_init=()

# node_run NUMBER: the life of a node, inside its namespaces.
node_run() {
	node_furnish "node$1" && kernel_shield && network_make "$1" && mount -o remount,bind,noexec /var/lib &&
		mkdir -p /run/lokt/referee && mount --bind "$R" /run/lokt/referee || fail "cannot set up node$1"
	wait_until 20 ip link set eth0 master pods up || fail "node$1 has no link"
	kubelet_start "$1"
	wait
}

node_boot() {
	local T=$T/node$1
	[ -d "$T" ] || { mkdir "$T" && mkfifo "$T/never"; }
	: >"$T/cgroups"
	cgroups_make
	{ declare -f && declare -p T R CNI IMAGES IMPORTS && echo "node_run $1"; } >"$T/init"
	machine_exec bash -O extglob "$T/init" 2>>"$T/init.log" &
	disown
	wait_until 20 pgrep -P $! || fail "node$1 does not boot"
	node_init[$1]=$(pgrep -P $!)
	ip link add "node$1" type veth peer name eth0 netns "${node_init[$1]}" && ip link set "node$1" master pods up
}

# The link goes first, so that no peer learns of the crash.
node_crash() {
	ip link del "node$1" && kill -KILL "${node_init[$1]}" && T=$T/node$1 cgroups_remove || fail "node$1 does not end"
}

# on NUMBER COMMAND…
on() { nsenter -t "${node_init[$1]}" -m -n -p "${@:2}"; }

# Gives each node three empty volumes of the default StorageClass.
volumes_add() {
	local n path
	for n in $NODES; do
		for _ in 1 2 3; do
			path=/var/lib/volume-$(openssl rand -hex 4)
			mkdir -p "$T/node$n$path"
			echo "---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: ${path##*/}}, spec: {storageClassName: local, local: {path: $path},
capacity: {storage: 8Gi}, accessModes: [ReadWriteOnce], nodeAffinity: {required: {nodeSelectorTerms:
[{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node$n]}]}]}}}}"
		done
	done | check "the volumes" kubectl apply -f -
}

# Makes the stand-in for etcd's image, which has no shell, and localhost/lokt:next, which has a later commit.
# Sets `commits`, by tag.
images_make() {
	local next=$IMPORTS/next time
	program_copy "$IMPORTS/etcd" "${ETCD:-etcd}" usr/local/bin && program_copy "$IMPORTS/etcd" "${ETCDCTL:-etcdctl}" usr/local/bin
	check "the image of etcd" image_make "$IMPORTS/etcd" \
		"$(sed -n 's/.*newName: \(.*\), newTag: \([^}]*\).*/\1:\2/p' examples/kubernetes-etcd/kustomization.yaml)"
	mkdir "$next"
	tar -xOf "$IMAGES"/*.oci.tar "$(tar -xOf "$IMAGES"/*.oci.tar manifest.json | jq -r '.[0].Layers[0]')" | tar -x -C "$next"
	declare -gA commits=([${IMAGE#*:}]=$("$next/usr/bin/lokt" --version | sed 's/.*(//; s/)//'))
	commits["next"]=${commits[${IMAGE#*:}]//?/z}
	time=$(stat -c %Y "$next/usr/sbin/loktfs")
	sed -i "s/${commits[${IMAGE#*:}]}/${commits[next]}/g; s/$time/$((time + 1))/g" "$next"/usr/{sbin/loktfs,bin/lokt}
	touch -d "@$((time + 1))" "$next/usr/sbin/loktfs"
	check "the next image" image_make "$next" localhost/lokt:next
}

# The stand-in has /readyz from 3.5.11 on. Debian 12 has etcd 3.4.23.
etcd_has_readyz() {
	{ echo 3.5.11 && "${ETCD:-etcd}" --version | sed -n 's/^etcd Version: //p'; } | sort -VC
}

# CoreDNS caches for 30 s, as kubeadm sets it up.
nodes_start() {
	local n
	cp -r "$lib_tree/examples" . && mkdir -m 777 "$R"
	control_start
	images_make
	printf '%s\n' '.:53 {' 'bind 10.88.0.1' 'kubernetes cluster.local in-addr.arpa {' "kubeconfig $KUBECONFIG test" 'ttl 30' '}' \
		'cache 30' '}' >Corefile
	coredns -conf Corefile >dns.log 2>&1 &
	for n in $NODES; do node_boot "$n"; done
	check "a StorageClass" kubectl apply -f - <<-END
		---
		{apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: kubernetes.io/no-provisioner,
		volumeBindingMode: WaitForFirstConsumer, metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}}
	END
	volumes_add
	etcd_has_readyz || sed -i 's|path: /readyz|path: /health|' examples/kubernetes-etcd/etcd.yaml
	# One node has to take all three members.
	[ "$NODES" != 1 ] || sed -i '/requiredDuringScheduling/,+1d' examples/kubernetes-etcd/etcd.yaml
	for n in $NODES; do await "node$n" kubectl wait --for condition=Ready "node/node$n" --timeout 10s; done
}

# ---- Lokt on these nodes ----

# follow TEXT [SED]: runs the block with this text, or what SED leaves of it. The block is in examples/kubernetes/README.md, or in
# the part of examples/etcd.md for Kubernetes. Its output is in $T/said.
follow() {
	sed -n '/^## On Kubernetes/,$p' "$lib_tree/examples/etcd.md" | cat "$lib_tree/examples/kubernetes/README.md" - |
		"$MANUAL" block /dev/stdin "$1" >lines || fail "the pages have no block with $1"
	sh -exc "$(sed "${2-}" lines)" >said 2>&1 || fail "$(tail said; kubectl get pods -A -o wide)"
}

# roll_out TAG
roll_out() {
	sed -i "/name: loktfs,/s/newTag: [^}]*/newTag: $1/" examples/kubernetes/kustomization.yaml
	follow secret.sh 1d
	all_run "$1"
}

# all_run TAG
all_run() {
	local n
	for n in $NODES; do
		same "the program of node$n" "${commits[$1]}" "$(on "$n" cat $N/status.json | jq -r .daemon.commit)"
	done
}

# ready APP COUNT: so many pods of the namespace lokt are Ready.
ready() {
	[ "$(kubectl -n lokt get pods -l "app=$1" --no-headers | grep -c ' 1/1  *Running')" = "$2" ]
}

all_serve() {
	local n
	for n in $NODES; do
		[ "$(on "$n" grep -cE '^lokt_(log_writable 1|etcd_members_healthy.* 3)$' $N/metrics)" = 2 ] || return
	done
	ready etcd 3 && ready loktfs "$n" && ready loktfs-update "$n" && ready lokt-metrics "$n"
}

# restarts SELECTOR: prints each pod with the restarts of its containers.
restarts() {
	kubectl get pods -A -l "$1" -o 'jsonpath={range .items[*]}{.metadata.name} {..restartCount}{"\n"}{end}'
}

etcd_scale() {
	check "$1 members" kubectl -n lokt scale statefulset/etcd --replicas "$1"
}
