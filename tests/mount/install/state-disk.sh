#!/usr/bin/env bash
# suites: once extra
# The state directory is on a nofail disk. Root's unit waits for that disk, and does not start without it. Nor does it start
# a cluster's host alone. A unit that cannot create its own state directory fails, and tries again.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1

need etcd
guest_make
guest_install
disk='/srv/a b%'

# device COMMAND [OPTION]: at the next boot the disk comes after two seconds, if the command succeeds.
device() {
	printf '%s\n' "/real /srv/a\\040b% none bind,nofail,x-systemd.requires=device@$1.service${2:+,$2} 0 0" >"$G/etc/fstab"
}

# whole WHEN: the mount has its lease, and nothing was written below the disk.
whole() {
	check "$1, the lease" inside lokt exists deploy
	same "$1, what lies below the disk" "" "$(ls -A "$G$disk")"
	same "$1, ordering cycles" "" "$(inside journalctl -q | grep -i 'ordering cycle')"
}

mkdir -p "$G/var/log/journal" "$G/real" "$G$disk"
ln -s "$disk" "$G/srv/link"
guest_unit device@.service '[Unit]' DefaultDependencies=no After=sysinit.target '[Service]' Type=oneshot RemainAfterExit=yes \
	'ExecStart=sleep 2' 'ExecStart=%i'
guest_unit cron.service '[Service]' Type=oneshot RemainAfterExit=yes 'ExecStart=test -e /mnt/lokt/status.json' \
	'[Install]' WantedBy=multi-user.target
check "enable" chroot "$G" systemctl -q enable cron remote-fs.target
device true
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"
wait_until 10 inside mountpoint -q "$disk" || fail "the disk does not come"
check "the mount" inside lokt mount --boot -o state=/srv/link/state
check "a lease" inside lokt lock deploy 9h

# ---- a late disk, also one that needs the network ----
for option in '' _netdev; do
	device true "$option"
	guest_reboot
	whole "with a late disk $option"
	check "cron has waited" inside systemctl is-active cron
done

# ---- an absent disk ----
device false
guest_reboot
refute "the unit has started" inside mountpoint -q /mnt/lokt
refute "a job runs" inside lokt guard deploy --try -- true
! inside lokt mount 2>said || fail "lokt mount starts"
told "/srv/link/state is missing or empty"
! inside lokt mount -o state=/srv/link/state 2>said || fail "the unit starts without its disk"
told "check that the disk of its state directory can be mounted"
device true
check "the disk" inside sh -c 'systemctl daemon-reload && systemctl start "$0"' "$disk"
check "the mount" inside lokt mount
whole "when the disk is back"

# ---- a cluster's host whose unit has lost its options ----
check "etcd" inside systemd-run -q etcd --data-dir /run/etcd --unsafe-no-fsync
wait_until 30 inside lokt mount --boot /mnt/host -o state=/real/host,cluster=test,etcd=127.0.0.1 &>said || fail "no host: $(<said)"
check "a stop" inside systemctl stop loktfs@mnt-host
rm -r "$G/etc/systemd/system/loktfs@mnt-host.service.d"
! inside lokt mount /mnt/host 2>said || fail "the host starts alone"
told "it was a host of the cluster test"
check "it is told to leave" inside lokt mount /mnt/host -o state=/var/lib/lokt/mnt-host
check "a lock of its own" inside lokt guard --mount /mnt/host job -- true

# ---- the unit cannot create its state directory ----
check "a read-only folder" inside mount -t tmpfs -o ro none /var/lib/lokt
refute "the start succeeds" inside systemctl start loktfs@mnt-other
check "a writable folder" inside umount /var/lib/lokt
wait_until 20 inside mountpoint -q /mnt/other || fail "the unit does not try again"
