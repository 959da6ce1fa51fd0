#!/usr/bin/env bash
# suites: once extra
# The mount point is on a nofail disk that appears late at boot. Checks that Lokt's systemd unit waits for the disk, and
# still starts if the disk never appears. A mount from /etc/fstab must also wait for a late disk.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1

guest_make
guest_install

# probe NAME POINT: a service that needs the mount at its start.
probe() {
	guest_unit "$1.service" '[Service]' Type=oneshot RemainAfterExit=yes "ExecStart=test -e $2/status.json" \
		'[Install]' WantedBy=multi-user.target
}

# served POINT…: after the boot, which had no ordering cycle.
served() {
	local point
	same "the probes" "active active" "$(inside systemctl is-active job cron | xargs)"
	for point; do
		wait_until 10 inside lokt guard --mount "$point" x -- true || fail "$point does not serve"
	done
	same "ordering cycles" "" "$(inside journalctl -q | grep -i 'ordering cycle')"
	same "failed units of Lokt" "" "$(inside systemctl list-units -q --failed 'loktfs*')"
}

mkdir "$G/var/log/journal" # so that it has the shutdowns too
guest_unit device@.service '[Unit]' DefaultDependencies=no After=sysinit.target '[Service]' Type=oneshot RemainAfterExit=yes \
	'ExecStart=sleep 2' 'ExecStart=%i'
guest_unit network.service '[Unit]' Before=network-online.target '[Service]' Type=oneshot RemainAfterExit=yes 'ExecStart=sleep 1' \
	'[Install]' WantedBy=network-online.target
probe job /mnt/lokt
probe cron /mnt/lokt
check "enable" chroot "$G" systemctl -q enable loktfs@mnt-lokt job cron network remote-fs.target

# ---- a disk that comes late, and one that never comes ----
{
	echo 'disk /mnt tmpfs nofail,x-systemd.requires=device@true.service 0 0'
	printf '%s\n' 'disk /srv/a\040b tmpfs nofail,x-systemd.requires=device@false.service 0 0'
	"$MANUAL" block loktfs.8 fuse.loktfs | sed -n '/^lokt  .*fuse.loktfs/{s,/mnt/lokt,/mnt/line,; s,/var/lib/lokt/mnt-lokt,/var/lib/line,p}'
} >"$G/etc/fstab"
check "enable" chroot "$G" systemctl -q enable 'loktfs@srv-a\x20b-c-lokt'
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"
check "the disk has come" inside mountpoint -q /mnt
served /mnt/lokt /mnt/line '/srv/a b/c/lokt'
check "a restart" inside systemctl restart 'loktfs@srv-a\x20b-c-lokt'
same "tries of the missing disk" 1 "$(inside journalctl -q -u device@false | grep -c Starting)"

# ---- a disk that needs the network, and so an ordinary service ----
sed -i '1s/nofail/&,_netdev/' "$G/etc/fstab"
probe job '/srv/a\x20b/c/lokt'
guest_reboot
check "the disk has come" inside mountpoint -q /mnt
served /mnt/lokt /mnt/line
check "a job that needs the mount in a slow stop" inside systemd-run -q -p RemainAfterExit=yes \
	-p 'ExecStop=sleep 2' -p 'ExecStop=lokt lock --mount /mnt/lokt stopped 1h' true
guest_reboot
served /mnt/lokt /mnt/line
check "the mount has outlasted the job" inside lokt exists --mount /mnt/lokt stopped
