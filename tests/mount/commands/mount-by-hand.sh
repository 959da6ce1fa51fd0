#!/usr/bin/env bash
# A user has mounted /mnt/lokt directly with loktfs. Checks that lokt mount starts no second mount beside it, and mounts
# there again after it has gone. Only after lokt unmount does the usual mount point apply again.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1

trap 'umount -l /mnt/lokt 2>/dev/null' EXIT
install -d -o "$user" /mnt/lokt

# afresh: ends the mount, and forgets all that the user has done.
afresh() {
	at_home 0 lokt unmount
	rm -r "$T/home/.local"
}

at_home 0 lokt mount
told "now serves you at $own" # the folder alone does not count
afresh

at_home 0 loktfs /mnt/lokt
at_home 0 sh -c 'echo 1h >/mnt/lokt/leases/kept'
at_home 0 lokt mount
told "already serves you at /mnt/lokt"
at_home 0 fusermount3 -u /mnt/lokt
at_home 0 lokt mount
told "now serves you at /mnt/lokt"
at_home 0 lokt exists kept
at_home 0 lokt unmount

at_home 0 lokt mount
told "now serves you at $own" # the other one has ended on purpose
at_home 0 lokt unmount
