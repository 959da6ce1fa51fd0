#!/usr/bin/env bash
# suites: checked
# A full XFS stops no lock. It renames a reserve file only if the directory has room for the new name.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
skip_on_cluster 'Locks and files are stored in etcd, not in the state directory'

own_mounts
need mkfs.xfs perl
# disk: mounts a new XFS. With parent pointers, which newer versions of mkfs.xfs turn on, a full XFS renames nothing.
disk() {
	rm -f "$T/disk" && truncate -s 310M "$T/disk"
	mkfs.xfs -q -n parent=0 "$T/disk" 2>/dev/null || mkfs.xfs -q "$T/disk" || skip "no XFS can be made here"
	mount -o loop "$T/disk" "$T/xfs" 2>/dev/null || skip "no XFS can be mounted here"
	: >"$T/xfs/ballast"
	lokt_forget
}
# fill: takes every free block.
fill() {
	perl -e 'open(B, "+<", $ARGV[0]) or die; sysseek(B, 0, 2); 1 while syswrite(B, "x" x 4096)' "$T/xfs/ballast"
}
# full WHAT: fills the disk, and takes locks until the log has begun several files.
full() {
	local i
	fallocate -l $(($(stat -fc '%a * %S' "$S") - 1000000)) "$T/xfs/ballast"
	fill && sync -f "$S" && fill
	[ -z "${2-}" ] || "$2"
	for ((i = 0; i < 2500; i++)); do
		true <"$L/job" || fail "$1: grant $i"
	done
	check "$1: the disk was full" grep -q '^lokt_log_disk_full 1' "$M/metrics"
	lokt_stop
	umount "$T/xfs"
}

mkdir "$T/xfs"
S=$T/xfs/state
disk
lokt_start
full "the first file"

# Release 0.10.0 made no file with a long name.
disk
lokt_start
rm -f "$S"/reserve.??*
check "an upgrade" "$LOKTFS" --upgrade "$M"
lokt_started
full "an older directory"

# Other names have taken all the room in the directory's block.
crowd() {
	local i=0
	while mv "$T/xfs/names/$i" "$S/other.$i" 2>/dev/null; do i=$((i + 1)); done
	within "names that fit" 1 299 "$i"
}
disk
mkdir "$T/xfs/names" && touch "$T"/xfs/names/{0..299}
lokt_start audit_max=4M
while [ "$(lib_stored | wc -l)" -lt 3 ]; do
	log_grow 1 200
done
full "a full directory" crowd
