#!/usr/bin/env bash
# suites: checked first
# lokt mount and lokt unmount without systemd: a user's own mount, the system's, and which one commands choose.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

own_mounts
others_mount
cp "$LOKT" "$T/bin"
mkdir -p /etc/systemd/system 2>/dev/null
for folder in /mnt /run /var/lib /etc/systemd/system; do
	mount -t tmpfs -o mode=755 none $folder || fail "cannot cover $folder"
done
[ ! -e /etc/fstab ] || mount --bind /dev/null /etc/fstab
trap 'umount -l /mnt/lokt 2>/dev/null' EXIT
unset LOKT_MOUNT
PATH=$T/bin:/usr/bin:/bin:$lib_tree/.cache/bin LOKT=$T/bin/lokt
own=$T/home/.local/mnt/lokt

# user CODE ARG…: as code, for the user, with as few variables as cron gives.
user() {
	LOKT=as_user code "$1" env -i HOME="$T/home" PATH="$PATH" LD_PRELOAD="$LD_PRELOAD" lokt "${@:2}"
}

mounts() {
	grep -c ' fuse.loktfs ' /proc/self/mounts
}

# slay POINT [as_user]: kills the whole daemon.
slay() {
	local pids
	pids=$("${@:2}" cat "$1/status.json" | command jq '.daemon | .pid, .supervisor_pid')
	# shellcheck disable=SC2086 # two numbers
	kill -STOP $pids && kill -KILL $pids
	for pid in $pids; do
		wait_until 5 lib_dead "$pid" || fail "the daemon survived SIGKILL"
	done
}

# ---- a user's own ----
user 1 guard build -- true
[[ $(<"$T/said") = *": lokt mount" ]] || fail "the advice: $(<"$T/said")"
same "mounts that guard has made" 0 "$(mounts)"
user 3 unmount
user 64 mount -o ttl=soon
for _ in 1 2 3; do
	as_user lokt mount -o lease_ttl=7m >>"$T/outs" 2>&1 &
done
wait
same "three at once" "1 2" "$(grep -c 'now serves' "$T/outs") $(grep -c 'already serves' "$T/outs")"
user 0 lock kept
user 0 mount
told "already serves you at $own"
user 1 mount -o ttl=1m
told "without the option ttl=1m"
user 1 mount --boot
told "@reboot $T/bin/lokt mount $own"
code 1 status
told "there is no lokt mount"

slay "$own" as_user
user 1 status
told "lokt mount $own"
user 0 mount
user 0 exists kept
user 0 lock other
told "for 7 min"

as_user lokt guard job -- sleep 300 &
job=$!
wait_until 5 as_user lokt exists job || fail "the job gets no lock"
user 2 unmount
told "job is held by"
same "mounts under a running job" 1 "$(mounts)"
user 0 unmount --force
told "kept is held by nobody (lease"
same "mounts after a forced end" 0 "$(mounts)"
user 0 mount
user 2 guard job -n -- true
user 0 unlock job --force
wait $job

# ---- the system's counts, also while it is down ----
mkdir -m 700 /var/lib/lokt # as a plain loktfs leaves it
(umask 077 && code 0 mount)
told "now serves all users at /mnt/lokt"
refute "a hint without a terminal" grep "prefer this mount" "$T/said"
user 3 exists kept
told "are separate from those of your own mount at $own"
told "unmount yours: lokt unmount $own"
user 0 exists kept --mount "$own"
user 0 mount
told "at /mnt/lokt"
user 4 unmount /mnt/lokt
slay /mnt/lokt
user 1 guard build -- true
told "mount /mnt/lokt"
user 1 mount
told "the system's mount at /mnt/lokt is down"
code 0 mount
user 0 guard build -- true
umount /mnt/lokt # as a reboot does
user 1 guard build -- true
code 0 mount /mnt/lokt

# Neither a second mount nor a bind mount becomes the system's.
code 0 mount /mnt/a
told "export LOKT_MOUNT=/mnt/a"
code 64 unmount /mnt/a/locks
code 0 unmount /mnt/a
mkdir /mnt/bound && mount --bind /mnt/lokt /mnt/bound
slay /mnt/lokt
code 1 mount /mnt/bound
told "bind it again"
code 0 mount
told "at /mnt/lokt"
echo $$ >/mnt/lokt/run/job.pid
code 2 unmount
told "run/job.pid is in use"
rm /mnt/lokt/run/job.pid
code 0 unmount
mkdir /etc/systemd/system/multi-user.target.wants
ln -s nowhere /etc/systemd/system/multi-user.target.wants/loktfs@mnt-lokt.service
user 1 guard build -- true
told "sudo systemctl restart loktfs@mnt-lokt"
user 1 mount
rm -r /etc/systemd/system/multi-user.target.wants
user 1 exists kept # the private mount is passed over until root forgets
code 0 unmount --forget
user 0 exists kept
user 0 unmount
refute "a mount without watches speaks of them" grep watched "$T/said"

# ---- another folder is remembered, also after a repair that fails ----
user 1 mount "$T/home"
told "would hide the files"
user 0 mount "$T/home/other"
user 0 lock there
slay "$T/home/other" as_user
user 64 mount -o ttl=soon
user 1 mount -o cluster=c,etcd=127.0.0.1:1
user 0 mount
user 0 exists there
user 0 unmount
user 0 mount
told "at $T/home/other"
user 0 unmount --forget
user 0 mount
told "at $own"
user 0 unmount

# ---- a mount that loktfs has made keeps its state directory and its options ----
chown 0 "$M"
lokt_start lease_ttl=9m,restored
code 0 lock kept 1h
code 0 mount "$M" -o lease_ttl=9m
refute "a full list of options gets a second line" grep "It keeps" "$T/said"
lokt_slay
code 0 mount "$M"
lokt_started
code 0 lock other
told "for 9 min"
same "its options" "state=$S,lease_ttl=9m" "$("$LOKTFS" --options -o "state=$S" "$M")"
code 0 unmount
code 0 mount "$M" -o ttl=1h
told "left out: lease_ttl"
lokt_started
code 0 exists kept
rm "$S/options" # as an older release leaves it
lokt_slay
code 0 mount
told "did not record its options"
lokt_started
code 0 exists kept
code 0 unmount
