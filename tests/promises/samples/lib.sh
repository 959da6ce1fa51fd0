# shellcheck shell=bash
# What the scripts check and make share. The harness of the mount tests limits their time and cleans
# up after them. harness.py reads the variables that are exported here.
promises=$(realpath "$(dirname "${BASH_SOURCE[0]}")/..")
SAMPLES=$(realpath -e "${folder:-${2:-$promises}}") || exit 1
. "$promises/../harness/lib.sh" || exit 1
export PYTHONPATH=$promises:$promises/../harness/helpers SAMPLES WORK=$T/work DAEMON_LOG=$T/daemon.log
export LOKT_MOUNT=$WORK/m PATH=$LOKT_BUILD:$PATH ETCDCTL_API=3
unset LOKT_OWNER LOKT_AGENT_ID NOTIFY_SOCKET
umask 022

# prepare PART…: reserves the ports of these parts, or skips the test if this machine cannot run them.
prepare() {
	local part
	[ "$(id -u)" = 0 ] || skip "the samples need root"
	(: <>/dev/fuse) 2>/dev/null || skip "no /dev/fuse here"
	need python3 xz flock findmnt
	[ -x "$LOKTFS" ] && [ -x "$LOKT" ] || fail "loktfs and lokt are not built in $LOKT_BUILD"
	for part; do
		case $part in
		*cluster)
			. "$lib_tree/tests/harness/etcd-lib.sh"
			CLIENT_URL=http://127.0.0.1:$(etcd_port) PEER_URL=http://127.0.0.1:$(etcd_port)
			export CLIENT_URL PEER_URL
			;;
		playground)
			. "$lib_tree/tests/playground/lib.sh"
			# shellcheck disable=SC2034 # that library stops the playground in DIR at the exit
			DIR=$WORK/pg
			playground_ports
			export PLAYGROUND_PORT=${PORTS[0]}
			;;
		esac
	done
}

# need_faketime: exports FAKETIME_LIB, or skips the test.
need_faketime() {
	FAKETIME_LIB=${FAKETIME_LIB:-$(echo /usr/lib/*/faketime/libfaketimeMT.so.1)}
	[ -f "$FAKETIME_LIB" ] || skip "no libfaketime here"
	export FAKETIME_LIB
}

# in_box COMMAND…: runs the command on the machine of box.sh, or skips the test if that cannot be had.
in_box() {
	local namespaces=(unshare --mount --net --uts --pid --kill-child --mount-proc)
	PATH=$PATH:/usr/sbin
	need ip setpriv fusermount3
	"${namespaces[@]}" true 2>/dev/null || skip "no mount, network and pid namespaces here"
	"${namespaces[@]}" bash "$promises/samples/box.sh" "$@"
}

# sample_make PART PACKAGE: writes that sample. Its daemons have the host name "box", and a boot id that no machine has.
sample_make() {
	local module=samples.$2.make
	if [ "$1" = surface ]; then
		prepare cluster playground
		python3 -B -m "$module" surface
		return
	fi
	prepare "$1"
	[ "$1" != single ] || need_faketime
	echo 00000000-0000-4000-8000-000000000000 >boot_id
	# The new namespace has copies of all mounts, which would keep those of other tests alive.
	# shellcheck disable=SC2016 # the inner shell expands it
	unshare --mount --uts --propagation private bash -ec '
		umount -l -a -t fuse.loktfs
		hostname box
		mount --bind boot_id /proc/sys/kernel/random/boot_id
		python3 -B -m "$1" "$2"' - "$module" "$1"
}
