# shellcheck shell=bash
# For tests of power failures: sourced after lib.sh, it puts the state directory on a disk of its own. That has ext4, or
# Btrfs with LOKT_DISK=btrfs.

own_mounts
power_fs=${LOKT_DISK:-ext4} power_size=24M power_options=loop
# A commit in the background would change the image while power_off copies it.
[ "$power_fs" != btrfs ] || power_size=256M power_options=loop,commit=3600
need "mkfs.$power_fs"
truncate -s $power_size "$T/disk.0"
"mkfs.$power_fs" -q "$T/disk.0" >/dev/null || skip "no disk can be made here"
mount -o $power_options "$T/disk.0" "$S" 2>/dev/null || skip "no disk can be mounted here"

boots=0 options=

# power_off: a power failure and a new boot. The disk has only what it had got, and is not mounted yet.
power_off() {
	local disk=$T/disk.$((boots + 1))
	lokt_kill # first, because a copy made during writes would be inconsistent
	cp "$T/disk.$boots" "$disk"
	umount "$S" || umount -l "$S"
	[ "$power_fs" != ext4 ] || e2fsck -fy "$disk" >"$T/fsck" 2>&1
	boots=$((boots + 1))
	echo "01234567-89ab-cdef-0123-4567890000$((10 + boots))" >"$T/boot_id.$boots"
	mount --bind "$T/boot_id.$boots" /proc/sys/kernel/random/boot_id 2>/dev/null ||
		skip "no other boot id can be shown here"
}

# disk_mount: mounts the disk at $S again, after power_off.
disk_mount() {
	mount -o $power_options "$T/disk.$boots" "$S" || fail "the disk cannot be mounted"
}

# cut: a power failure, after which the daemon starts again with $options.
cut() {
	power_off
	disk_mount
	lokt_start "$options"
}
