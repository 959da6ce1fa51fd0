#!/usr/bin/env bash
# suites: once extra
# Root's lokt mount writes no password into the unit's drop-in, which every user can read. One that is there already still works.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1

need etcd
guest_make
guest_install
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"
drop_in=$G/etc/systemd/system/loktfs@mnt-lokt.service.d/lokt-mount.conf
host=cluster=test,etcd=127.0.0.1
check "etcd" inside systemd-run -q etcd --data-dir /run/etcd --unsafe-no-fsync

# mounts CODE ARGUMENT…: lokt mount exits with this code, and prints no password.
mounts() {
	LOKT=inside code "$1" lokt mount "${@:2}"
	refute "lokt mount prints the password" grep hush said
}

mounts 1 -o "$host,user=lokt:hush"
told password_file=
refute "the unit has a drop-in" test -e "$drop_in"
refute "something is mounted" inside mountpoint -q /mnt/lokt

echo hush >"$G/etc/password"
wait_until 30 inside lokt mount --boot -o "$host,user=lokt,password_file=/etc/password" &>said || fail "no host: $(<said)"
refute "a warning: $(<said)" grep 'can read' said

# ---- the drop-in of an earlier release ----
check "the stop" inside systemctl stop loktfs@mnt-lokt
sed -i 's/user=lokt,password_file=[^,"]*/user=lokt:hush/' "$drop_in"
check "the reload" inside systemctl daemon-reload
mounts 0
told "every user can read etcd's password"
LOKT=inside code 0 lokt unmount
mounts 0
told "every user can read etcd's password"
LOKT=inside code 0 lokt unmount

before=$(<"$drop_in")
mounts 1 -o "$host,user=lokt:hushed"
same "the drop-in after a refusal" "$before" "$(<"$drop_in")"
mounts 0 -o "$host,user=lokt,password_file=/etc/password"
refute "the drop-in keeps the password" grep hush "$drop_in"
