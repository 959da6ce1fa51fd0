#!/usr/bin/env bash
# suites: checked first
# For a dead or missing mount, lokt and its doctor name the unit or the line of /etc/fstab, never a bare loktfs.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need systemd-escape setpriv
own_mounts
unset LOKT_MOUNT
mkdir "$T/etc" "$T/work" "$T/bin"
mount -t overlay -o "lowerdir=/etc,upperdir=$T/etc,workdir=$T/work" overlay /etc 2>/dev/null || skip "no overlay on /etc"
units=/etc/systemd/system
mkdir -p $units
for folder in $units /run /var/lib; do
	mount -t tmpfs -o mode=755 none "$folder" || fail "cannot cover $folder"
done
: >/etc/fstab
install -m 755 "$LOKT" "$T/bin/lokt"
PATH=$LOKT_BUILD:$PATH

M="$T/it's a-mount"
mkdir "$M"
instance=$(systemd-escape -p "$M")

# advises WORDS [FLAG…]: lokt and its doctor end with a command that a shell splits into these words, joined by |.
command=("$LOKT")
advises() {
	local said
	for said in "$("${command[@]}" status "${@:2}" 2>&1)" "$("${command[@]}" doctor "${@:2}" | grep -E '^fail +(mount|answer) ')"; do
		same "the advice in: $said" "$1|" "$(eval "printf '%s|' ${said##*: }")"
	done
}

# set_ups [FLAG…]: each way to set up the mount is found.
set_ups() {
	local trace
	for trace in "$units/multi-user.target.wants/loktfs@$instance.service" "$units/loktfs@$instance.service.d/" \
		"/run/systemd/units/invocation:loktfs@$instance.service"; do
		mkdir -p "${trace%/*}"
		[ -d "$trace" ] || ln -s nowhere "$trace"
		advises "systemctl|restart|loktfs@$instance" "$@"
		rm -r "$trace"
	done
	mkdir -p "/var/lib/lokt/$instance" # it stays from the time before the line
	advises "lokt|mount|$M" "$@"
	echo "lokt ${M// /\\040} fuse.loktfs state=$S,allow_other 0 0" >/etc/fstab
	advises "mount|$M" "$@"
	command=(setpriv --reuid 65534 --regid 65534 --clear-groups "$T/bin/lokt")
	advises "sudo|mount|$M" "$@"
	command=("$LOKT")
	rmdir "/var/lib/lokt/$instance"
	: >/etc/fstab
}

# ---- no mount ----
mkdir -p /var/lib/lokt/contents
advises "lokt|mount"
set_ups
ln -s "$M" link
set_ups --mount link/locks

# ---- a dead mount ----
lokt_start allow_other
code 0 lock kept 1h
code 2 lock kept
said=$(<"$T/said")
check "the command that renews a lease works" env PATH="$T/bin:$PATH" sh -c "${said##*with: }"
lokt_slay
set_ups
ln -s nowhere "$units/multi-user.target.wants/loktfs@mnt-other.service"
echo "lokt $T/it fuse.loktfs defaults 0 0" >/etc/fstab
advises "lokt|mount|$M"

# ---- the advice works: mount(8) replaces the dead mount, and the lease is still there ----
[ -x /sbin/mount.fuse3 ] || exit 0
mount -t tmpfs none /usr/local/sbin || fail "cannot cover /usr/local/sbin"
ln -s "$LOKTFS" /usr/local/sbin/loktfs
echo "lokt ${M// /\\040} fuse.loktfs state=$S 0 0" >/etc/fstab
said=$("$LOKT" status 2>&1)
sh -c "${said##*: }" >>"$T/daemon.log" 2>&1 || fail "it does not work: $said"
lokt_started
code 0 exists kept
lokt_stop
