#!/usr/bin/env bash
# suites: once extra
# A mount that had --boot still starts at boot after lokt unmount and lokt mount, for root and for a user. It does not after a
# second lokt unmount, with another state directory, or with a line in /etc/fstab.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1

guest_make
guest_install
check "a user" chroot "$G" useradd -m ada
install -D /dev/null "$G/var/lib/systemd/linger/ada"
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"
uid=$(inside id -u ada)
wait_until 20 inside systemctl -q is-active "user@$uid" || skip "the guest starts no systemd for a user"

# root CODE SCRIPT
root() {
	LOKT=inside code "$1" sh -ec "$2"
}

# ada CODE SCRIPT
ada() {
	LOKT=inside code "$1" setpriv --reuid ada --regid ada --clear-groups env -C /home/ada HOME=/home/ada sh -ec "$2"
}

# unit_is STATE: root's unit is enabled or disabled.
unit_is() {
	same "the unit" "$1" "$(inside systemctl is-enabled loktfs@mnt-lokt)"
}

# ---- a user's mount ----
ada 0 'lokt mount --boot; lokt lock kept 9h; lokt unmount'
told "It no longer starts at boot, until lokt mount"
same "the user's enabled units" "" "$(find "$G/home/ada/.config" -type l)"
ada 0 'lokt mount -o lease_ttl=7m'
told "It comes back after a reboot, as it did before"

# ---- root's mount, whose mount point stays protected meanwhile ----
root 0 'lokt mount --boot /mnt/lokt; lokt lock kept 9h; lokt unmount /mnt/lokt'
told "It no longer starts at boot, until lokt mount"
unit_is disabled
root 1 'mkdir -p /mnt/lokt/run'
root 1 'lokt mount /mnt/lokt -o cluster=x,etcd=127.0.0.1:1,ca=/missing'
root 0 'lokt mount /mnt/lokt -o lease_ttl=7m'
told "It comes back after a reboot, as it did before"
guest_reboot
root 0 'lokt exists kept; lokt lock other'
told "for 7 min"
wait_until 20 inside findmnt -M "/run/user/$uid/lokt-mnt/lokt" || fail "the user's mount does not come back"
ada 0 'lokt exists --mount .local/mnt/lokt kept'

# ---- the manual's way to change the options of an edited unit ----
guest_unit loktfs@mnt-lokt.service.d/override.conf '[Service]' 'Environment="OPTIONS=-o lease_ttl=8m"'
root 0 "$("$MANUAL" code loktfs.8 'The systemd unit' | grep '&& lokt mount'); lokt lock third"
told "for 8 min"
unit_is enabled
rm "$G/etc/systemd/system/loktfs@mnt-lokt.service.d/override.conf"

# ---- another state directory, and the way back ----
root 0 'lokt unmount /mnt/lokt; lokt mount /mnt/lokt -o state=/var/lib/other'
unit_is disabled
root 0 'lokt unmount /mnt/lokt; lokt mount /mnt/lokt -o state=/var/lib/lokt/mnt-lokt'
unit_is enabled

# ---- a second unmount forgets, as --forget does, and a mount without --boot gets none ----
for named in /mnt/lokt ''; do
	root 3 "lokt mount --boot /mnt/lokt; lokt unmount /mnt/lokt; lokt unmount $named"
	told "no longer makes /mnt/lokt start at boot"
done
root 0 'lokt mount --boot /mnt/lokt; lokt unmount --forget /mnt/lokt'
told "until you give --boot again"
root 0 'lokt mount /mnt/lokt; lokt unmount --forget /mnt/lokt; ls /mnt/lokt; lokt mount /mnt/lokt'
refute "a word about the boot or the links: $(<said)" grep -E 'boot|^run' said
unit_is disabled

# ---- a line in /etc/fstab takes the place of the unit ----
root 0 'lokt mount --boot /mnt/lokt; lokt unmount /mnt/lokt'
echo 'lokt /mnt/lokt fuse.loktfs allow_other,state=/var/lib/lokt/mnt-lokt 0 0' >"$G/etc/fstab"
root 0 'systemctl daemon-reload; lokt mount /mnt/lokt; lokt exists kept'
unit_is disabled
root 0 'lokt unmount /mnt/lokt'
: >"$G/etc/fstab"

# ---- if the unit cannot be enabled again, the mount only warns ----
ada 0 'lokt unmount .local/mnt/lokt; mkdir m; lokt mount --boot m; lokt unmount m'
check "a folder that the user cannot write" chown root "$G/home/ada/.config/systemd/user/default.target.wants"
ada 0 'lokt mount m; lokt guard --mount m job -- true'
told "cannot create"
refute "it claims to come back" grep "comes back" said
