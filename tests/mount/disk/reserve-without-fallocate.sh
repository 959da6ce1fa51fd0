#!/usr/bin/env bash
# suites: checked
# Checks the reserve where fallocate(2) is missing, as on NFS. ext2 lacks every mode, as NFS 3 does. With lokt-remote.so a
# tmpfs lacks FALLOC_FL_KEEP_SIZE, as NFS 4.2 does.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
skip_on_cluster 'Locks and files are stored in etcd, not in the state directory'

PATH=$PATH:/usr/sbin:/sbin
need jq perl mkfs.ext2
is_root || skip "mounting a disk needs root"

ext2_mount() {
	rm -f "$T/image" # the mount namespace of another test may still have the old one mounted
	truncate -s 8M "$T/image"
	mkfs.ext2 -qF -m 0 -b 4096 "$T/image" || fail "cannot make the disk"
	mount -o loop "$T/image" "$S" 2>/dev/null || skip "no ext2 can be mounted here"
	chmod 700 "$S"
}
# fill [KIB]: fills the disk, except for so much.
fill() {
	for _ in 1 2; do
		cat /dev/zero >>"$S/ballast" 2>/dev/null
		sync -f "$S"
	done
	truncate -s "-${1-0}K" "$S/ballast"
	sync -f "$S"
}
# denials COUNT [NAME]: asks for a lock so many times, and prints how many requests failed.
denials() {
	perl -e 'print scalar grep { !(open(F, "<", $ARGV[1]) && close F) } 1 .. $ARGV[0]' "$1" "$L/${2:-job}"
}
# survives NAME: the log passes through both reserve files and then reuses its history.
survives() {
	lokt_start
	echo 1h >"$M/leases/lease"
	fill
	within "$1: only the request that finds the disk full may fail" 0 1 "$(denials 100)"
	same "$1: later denials" 0 "$(denials 3000)"
	check "$1: history was reused" grep -q '^lokt_log_dropped_bytes_total [1-9]' "$M/metrics"
	lokt_die
	same "$1: denials after a crash" 0 "$(denials 1000)"
	check "$1: the lease" state_is lease held
	code 0 --mount "$M" audit verify
	lokt_stop
	umount "$S"
}

# The reserve leaves a sixteenth of the disk to other programs, here about 470 KiB. The log's own lines take a little of that.
for sizes in 100:40 600:400; do
	free=${sizes%:*} left=${sizes#*:}
	ext2_mount
	fill "$free"
	lokt_start
	same "denials with $free KiB free" 0 "$(denials 20)"
	check "the reserve leaves $left of $free KiB" \
		dd if=/dev/zero of="$S/other" bs=1K count="$left" conv=fsync status=none
	lokt_stop
	umount "$S"
	lokt_forget
done

# The file's last block has room for the line that says "writable again", but not for a grant with a long name.
ext2_mount
lokt_start
for ((tries = 1, left = 0; left < 440 || left > 490; tries++)); do
	((tries < 2000)) || fail "the log never ends at the right place"
	: <"$L/$(printf "%0$((tries % 7 + 1))d" 0)"
	wait_until 5 eval '[ "$(jq .totals.holders "$M/status.json")" = 0 ]' || fail "the lock stays held"
	left=$((4096 - $(stat -c %s "$(lib_stored | tail -n 1)") % 4096))
done
fill
dd if=/dev/zero of="$S/ballast" bs=4K oflag=append,sync conv=notrunc 2>/dev/null # large writes leave some blocks
within "denials if a short line still fits" 0 1 "$(denials 20 "$(printf 'n%.0s' {1..128})")"
lokt_stop
umount "$S"
lokt_forget

ext2_mount
survives "NFS 3"
lokt_forget
mount -t tmpfs -o mode=700,size=8m lokt-test "$S"
with_library remote
survives "NFS 4.2"
