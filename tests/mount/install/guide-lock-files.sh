#!/usr/bin/env bash
# suites: once
# A program that creates its lock's directory does not overlap the holder while the daemon restarts, also through the guide's
# link. Once lokt has forgotten the mount point, it does create that directory, and the guide's lines then clear it.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1
. "$lib_tree/tests/harness/etcd-lib.sh" || exit 1
need chattr flock unshare
own_mounts
others_mount
cp "$LOKT" bin
PATH=$T/bin:$PATH

# An immutable directory vanishes with its tmpfs, however the test ends.
for directory in /mnt /run /var/lib /etc/systemd/system; do
	[ ! -d $directory ] || mount -t tmpfs -o mode=755 none $directory || fail "cannot cover $directory"
done
chattr +i /mnt && chattr -i /mnt || skip "this kernel's tmpfs has no immutable flag"
trap 'umount -l /mnt/lokt 2>/dev/null' EXIT
mkdir -m 777 marks

# taught TEXT: runs the guide's block with this text, through $actor. Its output is in `said`.
taught() {
	local line
	line=$("$MANUAL" block README "$1") || fail "the guide has no block with $1"
	"$actor" env HOME="$T/home" bash -ec "$line" >said 2>&1 || fail "$line: $(<said)"
}

# rival DIRECTORY: tries the lock as filelock does.
rival() {
	"$actor" sh -c 'mkdir -p "$0" && flock -n "$0/job.lock" true' "$1" 2>/dev/null
}

# restart DIRECTORY: restarts the daemon under a holder, and sets `overlaps` to the times at which a rival got the lock.
restart() {
	overlaps=
	rm -f marks/*
	"$actor" flock "$1/job.lock" sh -c 'touch marks/held; until [ -e marks/over ]; do sleep 0.05; done' &
	wait_until 5 test -e marks/held || fail "no lock in $1"
	! rival "$1" || overlaps+=before
	check "the unmount" "$actor" lokt unmount --force /mnt/lokt
	! rival "$1" || overlaps+=during
	"$actor" lokt mount /mnt/lokt >said 2>&1 || fail "no new mount: $(<said)"
	# A cluster's holds end with their daemon.
	[ -n "${ETCD_OPTIONS-}" ] || ! rival "$1" || overlaps+=after
	touch marks/over
	wait $!
	wait_until 20 rival "$1" || fail "the rival never gets its turn"
}

# protects: checks the path in run/ and the guide's link, and then the guide's lines for a stray directory.
protects() {
	restart /mnt/lokt/run
	same "overlaps in run/" "" "$overlaps"
	refute "the mount warns" grep 'hides\|cannot' said
	"$actor" rm -f home/locks
	taught 'ln -s /mnt/lokt/run'
	restart "$T/home/locks"
	same "overlaps through the link" "" "$overlaps"
	check "the unmount" "$actor" lokt unmount /mnt/lokt
	"$actor" lokt unmount /mnt/lokt 2>said
	refute "the link lets a rival in" rival "$T/home/locks"
	check "a stray directory" rival /mnt/lokt/run
	"$actor" lokt mount /mnt/lokt >said 2>&1
	told "jobs may have overlapped"
	refute "the guide's mv in a running mount" "$actor" mv -T /mnt/lokt/run /mnt/lokt/stray
	taught 'mv -T /mnt/lokt/run'
	refute "the mount still warns" grep 'hides\|cannot' said
	restart /mnt/lokt/run
	same "overlaps after the clearing" "" "$overlaps"
	check "the unmount" "$actor" lokt unmount --forget /mnt/lokt
}

actor=as_user
install -d -o "$user" /mnt/lokt
chattr +i /mnt/lokt
for program in loktfs "lokt mount"; do
	# shellcheck disable=SC2086 # words
	! as_user $program /mnt/lokt 2>said || fail "a user has mounted on an immutable directory"
	told "chattr -i"
done
chattr -i /mnt/lokt
check "a user's mount" as_user lokt mount /mnt/lokt
protects
check "the mount point can be removed" rmdir /mnt/lokt

actor="env"
code 0 mount /mnt/lokt
protects
check "the mount point can be removed" rmdir /mnt/lokt

etcd_start 1 --unsafe-no-fsync
code 0 mount /mnt/lokt -o "state=$T/cluster,cluster=test,$ETCD_OPTIONS"
protects
