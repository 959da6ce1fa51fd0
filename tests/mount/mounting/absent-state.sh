#!/usr/bin/env bash
# suites: checked
# lokt mount refuses a chosen state directory whose log is not the one that it left, and a cluster's host never comes back
# alone. A single host still starts if its default directory was wiped, or if it is told its directory.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1
. "$lib_tree/tests/harness/etcd-lib.sh" || exit 1
trap 'umount -l /mnt/* "$T"/home/.local/mnt/* 2>/dev/null' EXIT

# refuses TEXT [ARG…]: lokt mount fails with this text, twice, and mounts nothing.
refuses() {
	for _ in first second; do
		code 1 mount "$point" "${@:2}"
		told "$1"
		refute "it has mounted" mountpoint -q "$point"
	done
}

# starts [ARG…]: mounts, takes a lock, and unmounts.
starts() {
	code 0 mount "$point" "$@"
	check "a lock" lokt guard --mount "$point" job -- true
	code 0 unmount "$point"
}

# ---- an absent disk, with nothing below it and with an old copy ----
point=/mnt/single
mkdir disk real
starts # in the default directory, which must not step in later
mount --bind real disk
starts -o "state=$T/disk/s,lease_ttl=7m"
cp -a disk/s old
code 0 mount $point
code 0 lock --mount $point deploy 9h
code 0 unmount $point
umount disk
refuses "$T/disk/s is missing or empty"
refuses "-o state=$T/disk/s,ttl=5m" -o ttl=5m
same "what the refusals have made" "" "$(ls disk)"
mv old disk/s
refuses "$T/disk/s has another log"
mount --bind real disk
code 0 mount $point
refute "a warning: $(<said)" grep served said
code 0 exists --mount $point deploy
code 0 lock --mount $point other --json
told '"ttl_ms":420000'
code 0 unmount $point

# ---- the consent to a loss of lines is enough for an older log ----
cp -a disk/s old
starts
rm -r disk/s && mv old disk/s && touch disk/s/accept-loss
starts

# ---- the way out works, and the next mount needs none ----
rm -r disk/s
refuses "To start without the earlier locks"
advice=$(sed -n 's/.* to this: //p' said)
sh -ec "$advice" >said 2>&1 || fail "the advice fails: $(<said)"
told "tokens jump"
code 0 unmount $point
starts

# ---- a state that each start names, and a wiped default directory ----
rm -r disk/s
starts -o "state=$T/disk/s"
point=/mnt/default
starts
rm -r /var/lib/lokt
starts

# ---- a user's mount point that a reboot has made anew ----
code 0 unmount --forget $point
install -d -o "$user" scratch
at_home 0 sh -ec "lokt mount -o state=$T/scratch/s; lokt lock deploy 9h; lokt unmount --forget; rmdir ~/.local/mnt/lokt"
mv scratch/s scratch/away
at_home 1 lokt mount
told "$T/scratch/s is missing or empty"
mv scratch/away scratch/s
at_home 0 sh -ec "lokt mount; lokt exists deploy; lokt unmount"
at_home 0 sh -ec "lokt mount -o state=$T/home/.local/state/lokt/x; lokt unmount; rm -r ~/.local/state/lokt/x; lokt mount; lokt unmount"

# ---- a cluster's host ----
etcd_start 1 --unsafe-no-fsync
point=/mnt/host
state=/var/lib/lokt/mnt-host
starts -o "cluster=test,$ETCD_OPTIONS"
rm -r $state
refuses "it was a host of the cluster test"
refuses "it was a host of the cluster test" -o state=$state
refute "plain loktfs mounts" loktfs -o state=$state $point
starts -o "cluster=test,$ETCD_OPTIONS"
starts
rm -r $state
starts -o "state=$T/alone"
starts
