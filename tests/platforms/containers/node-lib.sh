# shellcheck shell=bash
# A machine for containers. Source it after lib.sh, and before anything else is started.
#
# The test starts again in mount, network, pid, uts, ipc and cgroup namespaces of its own, below the caller's cgroups. /run,
# /var/lib and /var/log are its own there. It has no route out, pulls no image, and changes no setting of the real machine.
#
#	$IMAGES    the results of tools/package       $IMAGE    the name of Lokt's image

need containerd ctr runc catatonit busybox ip
CNI=$UNPACKED/usr/lib/cni
[ -d "$CNI" ] || CNI=/usr/lib/cni
IMAGES=$LOKT_BUILD/images
IMAGE=localhost/lokt:$("$LOKT" --version | cut -d' ' -f2)

# The tests of one commit share one build.
images_build() {
	local commit
	commit=$(git -C "$lib_tree" rev-parse HEAD 2>/dev/null) || commit=$T
	[ -e "$lib_tree/.cache/lib/libcjson.a" ] || skip "no static cJSON here; tools/deps image installs it"
	(
		flock 9
		[ "$(cat "$IMAGES/commit" 2>/dev/null)" != "$commit" ] || exit 0
		rm -rf "$IMAGES" && mkdir "$IMAGES" && CFLAGS=-O0 "$lib_tree/tools/package" --static --image "$IMAGES" &&
			echo "$commit" >"$IMAGES/commit"
	) 9>"$IMAGES.lock" >"$T/said" 2>&1 || fail "$(tail -n 20 "$T/said")"
}

# Makes a cgroup in each hierarchy that a kubelet needs, and lists them in $T/cgroups.
cgroups_make() {
	local controller path group file
	while IFS=: read -r _ controller path; do
		[[ $controller =~ ^(cpu|cpuacct|cpu,cpuacct|cpuset|memory|devices|freezer|blkio|pids)$ ]] || continue
		group=/sys/fs/cgroup/$controller${path%/}/${T##*/}
		mkdir "$group" || skip "cannot make a cgroup here"
		echo "$group" >>"$T/cgroups"
		[ "$controller" != cpuset ] || for file in cpus mems; do
			cat "$group/../cpuset.$file" >"$group/cpuset.$file"
		done
	done </proc/self/cgroup
}

# A frozen process outlives its pid namespace.
cgroups_remove() {
	local groups state
	mapfile -t groups <"$T/cgroups"
	while read -r state; do
		echo THAWED >"$state"
	done < <(find "${groups[@]}" -name freezer.state)
	wait_until 10 eval 'find "${groups[@]}" -depth -type d -delete; ! ls -d "${groups[@]}" | grep -q .'
}

# machine_exec COMMAND…: becomes a machine in the cgroups of $T/cgroups, which ends with the command.
machine_exec() {
	local group
	while read -r group; do
		echo 0 >"$group/cgroup.procs"
	done <"$T/cgroups"
	exec unshare -mnpuiCf --kill-child --mount-proc --propagation private catatonit -- "$@"
}

node_enter() {
	[ "$(id -u)" = 0 ] || skip "containers need root"
	[ -d /sys/fs/cgroup/freezer ] || skip "the tests of containers need version 1 of cgroups"
	unshare -mnpuiCf --mount-proc true 2>/dev/null || skip "no namespaces here"
	images_build
	: >"$T/cgroups"
	trap cgroups_remove EXIT
	cgroups_make
	(LOKT_UNSHARED=1 LOKT_TEST_DIR=$T machine_exec bash "$lib_self")
	set -- $?
	rm -f "$T/daemons" # these pids mean nothing here
	exit "$1"
}

# node_furnish NAME
node_furnish() {
	local group controller folder
	umount -l -a -t fuse.loktfs
	umount -l /sys && mount -t sysfs sysfs /sys && mount -t tmpfs -o mode=755 none /sys/fs/cgroup || return
	while read -r group; do
		controller=$(cut -d/ -f5 <<<"$group")
		mkdir "/sys/fs/cgroup/$controller" && mount -t cgroup -o "$controller" cgroup "/sys/fs/cgroup/$controller" || return
	done <"$T/cgroups"
	for folder in /var/lib /var/log; do
		mkdir -p "$T$folder" && mount --bind "$T$folder" $folder || return
	done
	mount -t tmpfs -o mode=755 none /run && mount --make-rshared / && hostname "$1" && ip link set lo up
}

# Starts containerd, with Lokt's image in the namespace that Kubernetes uses.
runtime_start() {
	cat >"$T/containerd.toml" <<-END
		version = 2
		[plugins."io.containerd.internal.v1.opt"]
		path = "$T/opt"
		[plugins."io.containerd.grpc.v1.cri"]
		sandbox_image = "localhost/pause:1"
		restrict_oom_score_adj = true
		disable_apparmor = true
		[plugins."io.containerd.grpc.v1.cri".cni]
		bin_dir = "$CNI"
		conf_dir = "$T/cni"
	END
	containerd -c "$T/containerd.toml" >"$T/containerd.log" 2>&1 &
	export CONTAINERD_NAMESPACE=k8s.io
	wait_until 20 test -S /run/containerd/containerd.sock || fail "containerd does not start: $(tail -n 3 "$T/containerd.log")"
	check "containerd takes the image" ctr images import "$IMAGES"/*.oci.tar
}

# program_copy ROOT PROGRAM [FOLDER]: puts a program into ROOT/FOLDER (bin), and its libraries where they belong.
program_copy() {
	install -D -t "$1/${3:-bin}" "$(command -v "$2")"
	ldd "$(command -v "$2")" 2>/dev/null | grep -o '/[^ ]*' | xargs -r cp -L --parents -t "$1"
}

# shell_copy ROOT: puts busybox and its commands there.
shell_copy() {
	program_copy "$1" busybox
	mkdir -m 1777 "$1/tmp"
	busybox --list | grep -vx busybox | while read -r name; do
		ln -s busybox "$1/bin/$name"
	done
}

# image_make ROOT NAME [COMMAND]: makes the image ROOT.tar of a folder. COMMAND is the inside of a JSON array.
image_make() (
	mkdir "$1.image" && cd "$1.image" && tar -C "$1" -cf layer.tar . || exit
	printf '{"architecture":"%s","os":"linux","config":{"Env":["PATH=/usr/local/bin:/usr/sbin:/usr/bin:/bin"],"Cmd":[%s]},
		"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
		"$(basename "$IMAGES"/*.oci.tar .oci.tar | sed 's/.*-//')" "${3-}" "$(sha256sum <layer.tar | cut -c-64)" >config.json
	echo "[{\"Config\":\"config.json\",\"RepoTags\":[\"$2\"],\"Layers\":[\"layer.tar\"]}]" >manifest.json
	tar -cf "$1.tar" layer.tar config.json manifest.json
)

image_import() {
	image_make "$@" && ctr images import "$1.tar" >/dev/null
}

[ -n "${LOKT_UNSHARED-}" ] || node_enter
unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY
node_furnish node1 || skip "cannot set up the mounts of a node here"
