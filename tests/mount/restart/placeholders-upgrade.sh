#!/usr/bin/env bash
# suites: once extra
# An upgrade in place leaves the dangling links under root's mount, so its first stop is already protected.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
own_mounts
is_root || skip "only root can reach the directory under a mount"
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1
mount -t tmpfs -o mode=755 none /mnt && mkdir /mnt/lokt || fail "cannot cover /mnt"
trap 'umount -l /mnt/lokt 2>/dev/null' EXIT
M=/mnt/lokt

check "the release's mount" "$OLD/loktfs" -o "state=$S" $M
check "links that the release may have left" unshare -m sh -c "umount -l $M && find $M -type l -delete"
check "the upgrade" "$NEW/loktfs" --upgrade $M
wait_until 10 served_by "$NEW" || fail "the release still runs"
code 0 unmount --force $M
refute "mkdir -p makes run/" mkdir -p $M/run
