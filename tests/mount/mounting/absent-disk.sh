#!/usr/bin/env bash
# suites: checked
# No way of starting a single host grants a lock that is leased on a disk which is not mounted. Neither does a unit that has lost
# its state=. A state that was deleted from its disk, was on a tmpfs, or has moved with its log still starts.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1
trap 'umount -l /mnt/m disk away 2>/dev/null' EXIT

point=/mnt/m state=$T/disk/s own=/var/lib/lokt/mnt-m
install -d -o "$user" $point # as after the README's install
mkdir disk away
mount -t tmpfs none disk

# unit [OPTIONS]: starts loktfs as its systemd unit does.
unit() {
	STATE_DIRECTORY=$own OPTIONS=${1:+-o $1} loktfs -o state=$own ${1:+-o "$1"} $point
}

# starts STATE COMMAND…: the command mounts, and db is in this state.
starts() {
	"${@:2}" &>said || fail "${*:2}: $(<said)"
	same "db after ${*:2}" "$1" "$(jq -r .state $point/status/db.json)"
}

# refuses TEXT COMMAND…: the command fails with this text, twice, and mounts nothing.
refuses() {
	for _ in first second; do
		! "${@:2}" &>said || fail "${*:2} mounts: $(<said)"
		told "$1"
		refute "it has mounted" mountpoint -q $point
	done
}

stop() {
	code 0 unmount $point
}

lease() {
	code 0 lock --mount $point db 9h
	stop
}

# ---- the disk is absent, and comes back ----
starts free loktfs -o "state=$state" $point
code 0 lock --mount $point db 9h
mount --bind disk away && umount -l disk # the daemon's stop must not forget the disk
stop
refuses "nothing is mounted at $T/disk" loktfs -o "state=$state" $point
refuses "nothing is mounted at $T/disk" unit "state=$state"
refuses "nothing is mounted at $T/disk" unit
refuses "nothing is mounted at $T/disk" loktfs $point
same "what the refusals have made" "" "$(ls disk)"
mount --bind away disk
starts held unit "state=$state"
stop

# ---- the unit has lost its state=, which matters only while there are locks ----
refuses "which still has locks" unit
starts held sh -c "$(sed -n 's/.*otherwise run: //p' said)"
code 0 unlock --mount $point db
stop
starts free unit
stop
starts free unit "state=$state"
lease
starts free unit "state=$own"
stop

# ---- the log has moved to the same path on another disk ----
starts held loktfs -o "state=$state" $point
stop
umount disk && cp -a away/s disk
starts held loktfs -o "state=$state" $point
stop
rm -r "$state" && mount --bind away disk

# ---- a deleted state, and a new tmpfs ----
rm -r "$state"
starts free loktfs -o "state=$state" $point
lease
umount disk && mount -t tmpfs none disk
starts free loktfs -o "state=$state" $point
lease

# ---- the way out works once ----
umount disk
refuses "nothing is mounted" loktfs -o "state=$state" $point
check "the way out" sh -ec "$(sed -n 's/.* and mount again: //p' said)"
starts free loktfs -o "state=$state" $point
told "tokens jump"
refute "the consent stays" test -e "$state/accept-loss"
stop
starts free loktfs -o "state=$state" $point
stop

# ---- so does that of a plain lokt mount ----
rm -r "$state" && mount -t tmpfs none disk
starts free loktfs -o "state=$state" $point
lease
umount disk
refuses "missing or empty" lokt mount $point
starts free sh -ec "$(sed -n 's/.* to this: //p' said)"
same "the mode of the new directory" 700 "$(stat -c %a "$state")"
stop
