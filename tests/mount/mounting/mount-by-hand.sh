#!/usr/bin/env bash
# suites: checked first
# A user has mounted /mnt/lokt directly with loktfs. Checks that lokt mount starts no second mount beside it, and mounts
# there again after it has gone. Only after lokt unmount --forget does the usual mount point apply again. Root
# continues that log only if it names the folder.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1

need script flock
trap 'umount -l /mnt/lokt 2>/dev/null' EXIT
install -d -o "$user" /mnt/lokt

# afresh: ends the mount, and forgets all that the user has done.
afresh() {
	at_home 0 lokt unmount --forget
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
told "now serves you at /mnt/lokt"
at_home 0 lokt unmount --forget

at_home 0 lokt mount
told "now serves you at $own" # the other one is forgotten
at_home 0 lokt unmount

# reboot: the mount ends without lokt unmount.
reboot() {
	at_home 0 fusermount3 -u /mnt/lokt
	at_home 0 flock "$T/home/.local/state/lokt/lock" true
}

at_home 0 loktfs /mnt/lokt
reboot
at_home 0 lokt mount
told "now serves you at $own" # an earlier mount in the home goes first
at_home 0 lokt unmount --forget /mnt/lokt
afresh
rmdir /mnt/lokt && install -d -o "$user" /mnt/lokt

# ---- after the README's install and lokt unmount, lokt mount returns there ----
at_home 0 sh -ec "loktfs /mnt/lokt; lokt freeze db 1h; lokt unmount; lokt mount"
at_home 2 lokt guard db -- true
afresh
rmdir /mnt/lokt && install -d -o "$user" /mnt/lokt

# ---- after --forget, the advice leads back to the mount that has the freeze ----
at_home 1 lokt guard db -- true
refute "the advice names a folder that was never mounted" grep -qF /mnt/lokt said
at_home 0 sh -ec "loktfs /mnt/lokt; lokt freeze db 1h; lokt unmount --forget"
for line in doctor 'guard db -- true'; do
	at_home 1 sh -c "lokt $line"
	told "comes back with: lokt mount /mnt/lokt;"
done
at_home 0 lokt mount /mnt/lokt
at_home 2 lokt guard db -- true
afresh
rmdir /mnt/lokt && install -d -o "$user" /mnt/lokt

# ---- neither an earlier --forget nor the end of a trial leads to an empty log ----
at_home 0 sh -ec 'loktfs /mnt/lokt; lokt unmount --forget; sleep 0.1; loktfs /mnt/lokt; lokt freeze deploy 1h'
at_home 0 sh -ec 'lokt mount ~/trial -o fsname=lokt-private-demo; lokt guard backup -- true; lokt unmount ~/trial'
reboot
code 1 mount
told "it has the log of uid $user"
at_home 0 lokt mount
at_home 2 lokt guard deploy -- true

# ---- a second mount gets a warning, on a terminal and unless it is a trial ----
second="cd && mkdir -p second && loktfs second -o state=second-log"
for line in "$second" "script -qec '$second,fsname=lokt-private-demo' /dev/null"; do
	at_home 0 sh -c "$line" </dev/null
	same "the messages of $line" "" "$(grep LOKT_MOUNT said)"
	at_home 0 lokt unmount "$T/home/second"
done
at_home 0 script -qec "$second" /dev/null </dev/null
told "/mnt/lokt is a Lokt mount too"
told LOKT_MOUNT
at_home 0 lokt unmount "$T/home/second"

reboot
code 0 mount /mnt/lokt
code 2 guard deploy -- true
code 0 unmount
