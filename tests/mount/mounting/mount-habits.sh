#!/usr/bin/env bash
# suites: checked
# Jobs that name no mount use the only one in silence, whatever came before, and they refuse to guess between two.
# Each scene is a habit that another rule of choosing would break.
# shellcheck disable=SC2128 # own is the path from home-lib.sh, and not a library's local array
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1
. "$lib_tree/tests/harness/etcd-lib.sh" || exit 1
H=$T/home
trap 'umount -l -a -t fuse.loktfs' EXIT

# down POINT: the mount ends as in a reboot.
down() {
	local owner supervisor
	owner=$(findmnt -no FS-OPTIONS "$1" | grep -oP 'user_id=\K\d+,group_id=\d+')
	supervisor=$(setpriv --reuid "${owner%,*}" --regid "${owner#*=}" --clear-groups cat "$1/status.json" | jq .daemon.supervisor_pid)
	kill "$supervisor" && wait_until 10 lib_dead "$supervisor" || fail "$1 does not end"
	umount -l "$1" 2>/dev/null
}

# scratch NAME: a mount such as a test suite makes.
scratch() {
	at_home 0 sh -c "mkdir -p ~/$1 && loktfs -o state=$H/$1.state ~/$1"
}

runs_silently() {
	at_home 0 lokt guard backup -- true
	same "what the job prints in $scene" "" "$(<"$T/said")"
}

is_kept_out() {
	refute "a second deploy runs in $scene" lib_at_home lokt guard deploy --try -- true
}

# cluster: this host's mount is /mnt/x, and another host holds the lock.
cluster() {
	at_home 0 lokt mount "$H/far" -o "cluster=$scene,$ETCD_OPTIONS,host=far,fsname=lokt-private-demo"
	at_home 0 loktfs /mnt/x -o "cluster=$scene,$ETCD_OPTIONS,host=near,state=$H/near"
	at_home 0 lokt lock deploy 1h --wait --mount "$H/far"
}

suite_before_and_beside() {
	scratch build
	at_home 0 lokt status
	down "$H/build"
	at_home 0 sh -c 'loktfs /mnt/lokt && lokt lock deploy 1h'
	scratch build
	is_kept_out
	at_home 1 lokt unlock --force deploy
	at_home 0 test -e /mnt/lokt/leases/deploy
}

two_workspaces() {
	for name in one two; do
		scratch $name
		runs_silently
		down "$H/$name"
	done
}

stale_note() {
	at_home 0 lokt mount
	down "$own"
	at_home 0 loktfs /mnt/lokt
	runs_silently
}

tried_once() {
	at_home 0 sh -c 'loktfs /mnt/x && lokt status'
	down /mnt/x
	at_home 0 lokt mount
	told "now serves you at $own"
}

cluster_later() {
	at_home 0 sh -c 'loktfs /mnt/lokt && lokt guard deploy -- true'
	cluster
	is_kept_out
}

system_beside_cluster() {
	cluster
	is_kept_out
	code 0 mount /mnt/system
	is_kept_out
}

late_folder() {
	at_home 0 sh -c 'lokt mount /mnt/x && lokt lock deploy 1h'
	down /mnt/x
	rmdir /mnt/x
	scratch other
	at_home 0 lokt jobs
	install -d -o "$user" /mnt/x
	at_home 0 sh -c 'lokt mount /mnt/x && test -e /mnt/x/leases/deploy'
	is_kept_out
}

late_log() {
	install -d -o "$user" /mnt/disk/own
	at_home 0 sh -c 'lokt mount /mnt/x -o state=/mnt/disk/own/log && lokt lock deploy 1h'
	down /mnt/x
	mount -t tmpfs -o mode=755 none /mnt/disk
	lib_at_home lokt mount >/dev/null 2>&1
	umount /mnt/disk
	at_home 0 lokt mount
	is_kept_out
}

roots_fstab() {
	mkdir /mnt/root
	echo "loktfs /mnt/root fuse.loktfs defaults 0 0" >fstab
	check "the line in fstab" mount --bind fstab /etc/fstab
	check "root's mount" loktfs /mnt/root
	code 0 guard backup -- true
	same "what root's job prints" "" "$(<said)"
	umount /etc/fstab
}

other_path_in_container() {
	at_home 0 lokt mount
	mount --no-canonicalize --bind "$own" /mnt/x && umount "$own" || fail "cannot move the mount"
	runs_silently
}

# The note is that of another machine, which uses lokt mount.
shared_home() {
	local remote=(env "LD_PRELOAD=$LD_PRELOAD:$T/bin/lokt-remote.so")
	local through=(unshare -u sh -c 'hostname other && exec "$@"' -)
	cp "$LOKT_BUILD/lokt-remote.so" "$T/bin"
	at_home 0 "${remote[@]}" lokt mount
	check "the other machine's note" test -e "$H/.local/state/lokt-mount-point.other"
	down "$own"
	through=()
	at_home 0 "${remote[@]}" loktfs /mnt/lokt
	at_home 0 "${remote[@]}" lokt guard backup -- true
	same "what the job prints" "" "$(<said)"
}

# As after sudo -E -u, the home is that of another user with a mount.
kept_home() {
	local other=(setpriv --reuid 1 --regid 1 --clear-groups env)
	at_home 0 sh -c 'mkdir -p ~/.local/state && loktfs /mnt/lokt && lokt status'
	install -d -o 1 /mnt/other{,/m}
	check "the other user's mount" "${other[@]}" HOME=/mnt/other loktfs /mnt/other/m
	same "what that user's job prints" "" "$("${other[@]}" HOME="$H" lokt guard backup -- true 2>&1 || echo "exit $?")"
}

roots_log_in_a_users_folder() {
	at_home 0 mkdir -m 700 "$H/state"
	chown 0 /mnt/lokt
	check "root's mount" loktfs -o "allow_other,state=$H/state" /mnt/lokt
	down /mnt/lokt
	code 0 mount
	runs_silently
}

opened_to_all() {
	at_home 0 sh -c 'loktfs /mnt/lokt && lokt lock deploy 1h'
	down /mnt/lokt
	code 0 mount -o allow_other
	at_home 0 lokt exists deploy
}

etcd_start 1 --unsafe-no-fsync
for scene in suite_before_and_beside two_workspaces stale_note tried_once cluster_later system_beside_cluster late_folder \
	late_log roots_fstab other_path_in_container shared_home kept_home roots_log_in_a_users_folder opened_to_all; do
	install -d -o "$user" /mnt/{lokt,x}
	$scene
	for point in $(findmnt -rno TARGET -t fuse.loktfs); do down "$point"; done
	find "$H" /mnt /var/lib -xdev -mindepth 1 -delete
done
