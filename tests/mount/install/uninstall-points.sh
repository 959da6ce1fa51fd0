#!/usr/bin/env bash
# suites: once
# Each uninstaller removes the dangling links from the mount points, and leaves a running mount alone. A purge and erase.yaml
# also remove the empty mount point, so that a former host of a cluster can mount alone after a new install.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1
. "$lib_tree/tests/harness/etcd-lib.sh" || exit 1
[ ! -e /usr/local/sbin/loktfs ] || skip "the package's scripts would spare the Lokt that is installed here"
postrm=$lib_tree/tools/packaging/debian/postrm
trap 'umount -l /mnt/{lokt,host,up} /run/lokt/mnt 2>/dev/null' EXIT
etcd_start 1 --unsafe-no-fsync

# stopped POINT [OPTIONS]: mounts, and unmounts so that the links stay.
stopped() {
	code 0 mount "$1" ${2:+-o "$2"}
	code 0 unmount --force "$1"
	check "the links in $1" test -L "$1/run"
}

# ---- tools/install --remove, with a stopped mount and a cluster's running host ----
install -D "$LOKT" prefix/bin/lokt && install -D "$LOKTFS" prefix/sbin/loktfs && install -D /dev/null prefix/share/lokt/installed
stopped '/mnt/a b'
same "the mount point that lokt remembers" '+/mnt/a b' "$(</var/lib/lokt-mount-point)"
mkdir /mnt/host
check "a host" prefix/sbin/loktfs -o "state=$T/elsewhere,cluster=test,$ETCD_OPTIONS" /mnt/host
check "the removal" "$lib_tree/tools/install" --remove --prefix "$T/prefix"
same "what stays in the mount points" "" "$(find /mnt -mindepth 2)"
same "the saved mount point" -/ "$(</var/lib/lokt-mount-point)"
rmdir /mnt/host

# ---- the package ----
stopped '/mnt/a b'
touch '/mnt/a b/mine'
stopped /mnt/lokt "cluster=test,$ETCD_OPTIONS"
code 0 mount /mnt/up
echo kept >/mnt/up/files/x
check "the removal" sh "$postrm" remove
same "what stays in the mount points" "/mnt/a b/mine" "$(find /mnt/lokt '/mnt/a b' -mindepth 1)"
same "the running mount's file" kept "$(</mnt/up/files/x)"
code 0 unmount --force /mnt/up
check "the purge" sh "$postrm" purge
same "the mount points after the purge" "a b" "$(ls /mnt)"
code 0 mount /mnt/lokt
code 0 unmount /mnt/lokt

# ---- erase.yaml ----
stopped /run/lokt/mnt "state=/var/lib/lokt/node,cluster=test,$ETCD_OPTIONS"
script=$(sed -n '/^        - |$/,/securityContext/s/^          //p' "$lib_tree/examples/kubernetes/uninstall/erase.yaml")
check "its script" env -C /var/lib/lokt sh -ec "${script:?}"
refute "the mount point stays" test -e /run/lokt/mnt
code 0 mount /run/lokt/mnt -o state=/var/lib/lokt/node
code 0 unmount /run/lokt/mnt
