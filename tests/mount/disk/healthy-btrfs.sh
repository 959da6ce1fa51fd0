#!/usr/bin/env bash
# suites: once extra long
# A Btrfs that keeps two copies of its data needs checksums to tell which one is good, so the log's files keep theirs there. That
# also holds for a state of 0.13.0, which turned them off, and after a conversion. Where a person has turned them off, a stale
# copy is refused.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/brim-lib.sh" || exit 1
. "$lib_tree/tests/harness/damage-lib.sh" || exit 1

need btrfs btrfs-map-logical chattr filefrag lsattr losetup
marking=$(brim_release 0.13.0) || exit
loops=()
trap 'brim_writer_stop; mirror_detach' EXIT

# mirror_attach IMAGE…: gives each image a loop device, and mounts them as one file system. A single one is mounted degraded.
mirror_attach() {
	local image options=degraded
	for image; do loops+=("$(losetup -f --show "$image")") || skip "no loop device is free"; done
	(($# == 1)) || options=device=${loops[1]}
	mount -o "$options" "${loops[0]}" "$T/fs" || skip "no mirror can be mounted here"
}

mirror_detach() {
	((${#loops[@]} > 0)) || return 0
	wait_until 10 umount "$T/fs"
	btrfs device scan -u "${loops[@]}" &>/dev/null
	losetup -d "${loops[@]}"
	loops=()
}

# text_address FILE TEXT: prints the logical Btrfs address of TEXT's first byte. filefrag calls that address physical.
text_address() {
	local at
	at=$(grep -aboF -m 1 -e "$2" "$1" | cut -d : -f 1)
	filefrag -e -s -b1 "$1" | tr '.:' ' ' |
		awk -v at="$at" '$1 ~ /^[0-9]+$/ && $2 <= at && at <= $3 { print $4 + at - $2 }'
}

# copy_spoil 1|2 ADDRESS BYTE: checks that the first or second copy has BYTE at ADDRESS, and overwrites it. A search of the image
# cannot tell the copies apart, because each chunk has its own pair of them, and may still hold an older version of the block.
copy_spoil() {
	local at
	at=$(btrfs-map-logical -l "$2" -b 1 "$T/image" | awk -v copy="$1" '$1 == "mirror" && $2 == copy { print $6; exit }')
	same "the byte in copy $1" "$3" "$(dd if="$T/image" bs=1 skip="$at" count=1 status=none)"
	printf X | dd of="$T/image" bs=1 seek="$at" conv=notrunc status=none
}

# ---- RAID1 on a state of 0.13.0: a lease is taken while one disk is away, and a scrub follows ----
truncate -s 320M a b
mkfs.btrfs -q -d raid1 -m raid1 a b &>/dev/null || skip "no mirror can be made here"
mirror_attach a b
LOKTFS=$marking/loktfs lokt_start
same "grants of 0.13.0" 100 "$(brim_grants 100 0)"
same "the marks of 0.13.0" CCCC "$(brim_marks)"
lokt_stop
lokt_start
same "the marks after the upgrade" "" "$(brim_marks)"
lokt_stop
mirror_detach
mirror_attach a
lokt_start
check "a lease" "$LOKT" --mount "$M" lock db 30d
lokt_stop
mirror_detach
mirror_attach a b
btrfs scrub start -B "$T/fs" &>/dev/null
mirror_detach
# Btrfs would read from either disk, so the one that was away has to be right on its own.
mirror_attach b
lokt_start
check "the lease on the disk that was away" state_is db held
lokt_stop
mirror_detach

# ---- RAID1 below a folder with chattr +C: no scrub can tell that the disk that was away has stale data ----
rm a b && truncate -s 320M a b && mkfs.btrfs -q -d raid1 -m raid1 a b &>/dev/null || fail "no second mirror"
mirror_attach a b
chattr +C "$T/fs" || fail "cannot mark the folder"
lokt_forget
lokt_start
lokt_stop
mirror_detach
mirror_attach a
lokt_start
same "grants that make the file too long for the metadata" 100 "$(brim_grants 100 0)"
check "a lease without checksums" "$LOKT" --mount "$M" lock db 30d
lokt_stop
mirror_detach
mirror_attach a b
btrfs scrub start -B "$T/fs" &>/dev/null
mirror_detach
mirror_attach b
log_refused "a stale mirror" "is damaged after entry"
log_refused "a stale mirror, restored" "is damaged after entry" restored
mirror_detach

# ---- DUP with one bad block, in either copy ----
for copy in 1 2; do
	brim_make btrfs-dup
	lokt_start
	same "grants before the lease" 100 "$(brim_grants 100 0)"
	check "a lease" "$LOKT" --mount "$M" lock db 30d --reason needle-in-the-log
	lokt_stop
	address=$(text_address "$(lib_stored | tail -n 1)" needle-in-the-log)
	check "the unmount" wait_until 10 umount "$T/fs"
	copy_spoil $copy "$address" n
	check "the mount" lib_brim_mount
	check "a scrub finds and repairs it" eval 'btrfs scrub start -B -R "$T/fs" | grep -E "^\s*corrected_errors: [1-9]"'
	lokt_start
	check "the lease after damage to copy $copy" state_is db held
	lokt_stop
done

# ---- a full mirror refuses locks, keeps its history, and recovers ----
lokt_start
same "grants for a history" 15000 "$(brim_grants 15000 0)"
brim_fill
brim_writer_start
within "grants on the full mirror" 0 19999 "$(brim_grants 20000 8)"
same "the history that is lost" 0 "$(brim_metric dropped_bytes_total)"
brim_empty
same "grants with room again" 10 "$(brim_grants 10 100)"
same "the marks with room again" "" "$(brim_marks)"
check "the log's chain" "$LOKT" --mount "$M" audit verify
lokt_stop

# ---- a conversion while the daemon runs ----
brim_make btrfs
lokt_start
same "the marks with one copy" CCCC "$(brim_marks)"
check "the conversion" btrfs balance start -dconvert=dup "$T/fs"
check "the marks go" wait_until 60 eval '[ "$(brim_grants 1 0)$(brim_marks)" = 1 ]'
check "the conversion back" btrfs balance start -f -dconvert=single "$T/fs"
check "the marks return" wait_until 60 eval '[ "$(brim_grants 1 0)$(brim_marks)" = 1CCCC ] || ! sleep 0.2'
lokt_stop

# ---- a mirror that was full under 0.13.0 loses its marks once it has room ----
brim_make btrfs-dup
LOKTFS=$marking/loktfs lokt_start
same "grants before the disk fills" 3000 "$(brim_grants 3000 0)"
lokt_stop
brim_fill
lokt_start
same "grants in marked files" 4000 "$(brim_grants 4000 0)"
brim_empty
same "a grant with room" 1 "$(brim_grants 1 0)"
same "the marks with room" "" "$(brim_marks)"
lokt_stop

# ---- the marks that the admin has asked for stay, and the reserve is not made again and again ----
brim_make btrfs-dup
mkdir -m 700 "$S" && chattr +C "$S"
lokt_start
exec 7<"$S/reserve.1"
same "grants in a marked directory" 1000 "$(brim_grants 1000 0)"
same "the marks there" CCCC "$(brim_marks)"
check "the reserve is the same file" test /dev/fd/7 -ef "$S/reserve.1"
exec 7<&-
lokt_stop
