# shellcheck shell=bash
# A minimal Debian from this machine's own apt sources, with one ordinary user, ada. Source it after lib.sh.
#
# It shares only the kernel and the network with this machine.

DEBIAN=$T/debian
unset LD_PRELOAD # the path of lokt-crashlog.so does not exist inside $DEBIAN

# debian_make SUITE [PACKAGE,…]: makes it in $DEBIAN, or skips the test. It restarts the test in a mount namespace, so call it first.
debian_make() {
	local mirror scripts=$UNPACKED/usr/share/debootstrap
	need apt-get debootstrap
	own_mounts
	# shellcheck disable=SC2016 # apt expands it
	mirror=$({ apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' &&
		apt-get indextargets --format '$(REPO_URI)' --no-release-info; } | grep -m 1 '/debian/$') ||
		skip "cannot make a Debian $1: this machine's apt sources name no mirror of Debian"
	[ -d "$scripts" ] || scripts=/usr/share/debootstrap
	mkdir "$DEBIAN"
	mount --bind -o suid,dev,exec "$DEBIAN" "$DEBIAN" && mount -o remount,bind,suid,dev,exec "$DEBIAN" ||
		skip "cannot make a Debian $1: $T allows no devices"
	eval "$(apt-config shell http_proxy Acquire::http::Proxy https_proxy Acquire::https::Proxy)"
	export http_proxy https_proxy
	DEBOOTSTRAP_DIR=$scripts debootstrap --variant=minbase --include="ca-certificates${2:+,$2}" "$1" "$DEBIAN" "$mirror" \
		>"$T/debootstrap.log" 2>&1 || skip "cannot make a Debian $1: $(tail -n 1 "$T/debootstrap.log")"
	apt-config dump Acquire | grep -iE '::Proxy|::Check-' >"$DEBIAN/etc/apt/apt.conf.d/machine"
	echo 'force-unsafe-io' >"$DEBIAN/etc/dpkg/dpkg.cfg.d/unsynced"
	cp /etc/ssl/certs/ca-certificates.crt "$DEBIAN/etc/ssl/certs/" 2>/dev/null
	echo "127.0.0.1 localhost $HOSTNAME" >"$DEBIAN/etc/hosts"
	mknod -m 666 "$DEBIAN/dev/fuse" c 10 229 # as udev would
	check "the user" chroot "$DEBIAN" useradd -m -s /bin/bash ada
}

# debian_run USER: runs the script on standard input in a login shell of that user, in Debian's own mount and pid namespaces.
# With chroot(2) in place of pivot_root(2), the kernel would refuse user namespaces there.
debian_run() {
	install /dev/stdin "$DEBIAN/tmp/script"
	# shellcheck disable=SC2016 # the inner shell expands it
	unshare --mount --pid --kill-child sh -ec 'cd "$0"
		mount -t proc proc proc
		mount --rbind /sys sys
		mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts dev/pts
		mount -t tmpfs tmpfs dev/shm
		pivot_root . mnt
		umount -l /mnt
		exec bash -c "runuser -l $1 -c \"bash /tmp/script\" </dev/null; exit"' "$DEBIAN" "$1"
}
