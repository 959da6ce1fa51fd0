#!/usr/bin/env bash
# suites: checked
# While nothing is mounted, dangling links keep programs from creating the mount's files on the disk, also root's programs.
# lokt unmount keeps the links, unless it forgets the mount point.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1
. "$lib_tree/tests/harness/etcd-lib.sh" || exit 1
point=/mnt/lokt
trap 'umount -l $point 2>/dev/null' EXIT

# protected WHEN: root can neither make a folder of the mount, nor write to renew.
protected() {
	local name
	refute "$1, it is mounted" mountpoint -q $point
	for name in locks leases freezes declared jobs run files; do
		refute "$1, mkdir -p makes $name" mkdir -p $point/$name/x
	done
	refute "$1, a renewal succeeds" sh -c "echo db 10m >$point/renew"
}

# daemon_pids: prints the server and the supervisor.
daemon_pids() {
	jq -r '.daemon | "\(.pid) \(.supervisor_pid)"' $point/status.json
}

# ---- a stopped daemon leaves them, and the next mount does not warn of them ----
code 0 mount
read -r _ supervisor < <(daemon_pids)
kill "$supervisor"
wait_until 10 gone "$supervisor" || fail "the daemon stays"
protected "after SIGTERM"
rm -r /var/lib/lokt
code 0 mount
refute "a warning: $(<said)" grep hide said
refute "doctor warns" eval "lokt doctor | grep hides"

# ---- they stay after any unmount ----
code 0 unmount
protected "after lokt unmount"
at_home 4 lokt unmount --forget $point
at_home 4 lokt unmount --forget
code 0 mount
code 0 unmount --force
protected "after --force"
code 0 mount
read -r server supervisor < <(daemon_pids)
kill -STOP "$server" "$supervisor" && kill -KILL "$server" "$supervisor"
wait_until 10 eval "gone $server && gone $supervisor" || fail "the daemon stays"
code 0 unmount $point
protected "after a dead mount"

# ---- where nothing is mounted, only the links are removed ----
rm $point/files && ln -s /nowhere $point/files
code 3 unmount $point
told "the links that protected the folder are removed"
same "what stays" files "$(ls -A $point)"
rm $point/files

code 0 mount
code 0 unmount --force
code 3 unmount
told "the links that protected $point are removed"
same "what stays after a second unmount without DIR" "" "$(ls -A $point)"

# ---- --forget removes them, unless the unmount is refused, and succeeds where nothing is mounted ----
code 0 mount
exec 9>$point/locks/x
code 2 unmount --forget
told "unmount --force --forget $point"
exec 9>&-
same "the saved mount point after a refusal" "+$point" "$(</var/lib/lokt-mount-point)"
code 0 unmount --forget
same "what stays after --forget" "" "$(ls -A $point)"
for where in '' $point; do
	code 0 mount
	code 0 unmount
	lokt unmount --forget ${where:+"$where"} 2>said || fail "--forget $where fails where nothing is mounted"
	same "its warnings" "" "$(<said)"
	same "what stays after a later --forget $where" "" "$(ls -A $point)"
	same "the saved mount point" -/ "$(</var/lib/lokt-mount-point)"
done
check "rmdir" rmdir $point

# ---- a user's mount has them too ----
rm -r /var/lib/lokt
install -d -o "$user" $point
at_home 0 lokt mount $point
at_home 0 fusermount3 -u $point
protected "after a user's fusermount3 -u"

# ---- root follows the advice for taking over that user's mount point, with the links and without ----
for _ in with without; do
	wait_until 10 flock -n "$T/home/.local/state/lokt/mnt-lokt/lock" true || fail "the daemon stays"
	code 1 mount
	check "the advice" bash -ec "$(sed -n 's/.*try again: //p' said | sed 's/sudo //g')"
	refute "the mount point stays" test -e $point
	install -d -o "$user" $point
	at_home 0 lokt mount $point
	at_home 0 lokt unmount --forget $point
done
rmdir $point

# ---- below a sticky directory there are none ----
check "a mount in a temporary folder" loktfs -o "state=$S" "$M"
check "rmdir after umount" eval 'umount "$M" && rmdir "$M"'

# ---- a cluster's host keeps them too ----
etcd_start 1 --unsafe-no-fsync
code 0 mount $point -o "state=$T/host,cluster=test,$ETCD_OPTIONS"
code 0 unmount $point
protected "on a cluster's host"
code 3 unmount $point
check "rmdir after a second lokt unmount" rmdir $point
