#!/usr/bin/env bash
# suites: once extra long
# On a Btrfs whose data is full, beside a program that keeps writing, locks work as on ext4: also after a power failure, and
# with a state from before the files were marked.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/brim-lib.sh" || exit 1

need btrfs chattr lsattr

# unmarked FILE…: prints those that Btrfs copies on write.
unmarked() {
	lsattr "$@" | awk '$1 !~ /C/ { print $2 }'
}

# ---- the upgrade from the last release ----
brim_inherits btrfs

# ---- a new state, in a directory whose files are compressed ----
brim_make btrfs
mkdir -m 700 "$S" && chattr +c "$S"
lokt_start
same "grants with room" 2000 "$(brim_grants 2000 0)"
brim_fill
brim_writer_start
same "grants on the full disk" 8000 "$(brim_grants 8000 0)"
same "the metric" 1 "$(brim_metric disk_full)"
brim_survives

for round in 1 2 3; do
	check "round $round: a lease" "$LOKT" --mount "$M" lock lease-$round 1h
	check "round $round: a freeze" "$LOKT" --mount "$M" freeze frozen-$round 1h
	same "round $round: grants before the cut" 1500 "$(brim_grants 1500 0)"
	token=$(brim_token) || exit
	brim_cut
	brim_writer_start
	same "round $round: the leases and freezes" "$round $round" "$(find "$M/leases" -type f | wc -l) $(find "$M/freezes" -type f | wc -l)"
	within "round $round: the next token" $((token + 1)) $((1 << 53)) "$(brim_token)"
done
lokt_stop

# ---- a power failure after which the file "end" names lines that the log has lost ----
brim_make btrfs
lokt_start
same "grants that are not synced" 100 "$(brim_grants 100 0)"
first=$(<"$S/end")
check "the file end names them" wait_until 10 eval 'brim_grants 1 0 >/dev/null; [ "$(<"$S/end")" != "$first" ]'
token=$(brim_token) || exit
file=$(lib_stored | tail -n 1)
truncate -s "$(head -n -20 "$file" | wc -c)" "$file"
brim_fill
brim_cut
brim_writer_start
check "the daemon misses them" grep -q 'as in a power failure' "$T/daemon.log"
within "the token after lost lines" $((token + 1)) $((1 << 53)) "$(brim_token)"
lokt_stop

# ---- the state of a release that marks nothing, with a backup of hard links ----
unmarking=$(brim_release 0.12.0) || exit
brim_make btrfs
LOKTFS=$unmarking/loktfs lokt_start
same "grants of 0.12.0" 7000 "$(brim_grants 7000 0)"
mkdir "$T/fs/backup" && ln "$S"/reserve.[012] "$T/fs/backup"
before=$(cksum "$T"/fs/backup/*)
lokt_stop
lokt_start
brim_token >/dev/null
same "the files without a mark" "" "$(unmarked "$S"/reserve.[012] "$(lib_stored | tail -n 1)")"
same "the backup" "$before" "$(cksum "$T"/fs/backup/*)"
same "its files without a mark" 3 "$(unmarked "$T"/fs/backup/* | wc -l)"
brim_fill
brim_writer_start
same "grants after the upgrade" 20000 "$(brim_grants 20000 0)"
lokt_stop

# ---- such a state on a disk that fills before the next job, and a reboot, which needs a million more tokens ----
brim_make btrfs
LOKTFS=$unmarking/loktfs lokt_start
same "a few grants of 0.12.0" 1000 "$(brim_grants 1000 0)"
lokt_stop
lokt_start
brim_fill
brim_writer_start
# Btrfs keeps the short new file in its metadata, so the first line fails: see reserve.h.
same "grants right after the upgrade" 2000 "$(brim_grants 2000 1)"
brim_cut
brim_writer_start
same "grants after a reboot" 2000 "$(brim_grants 2000 0)"
lokt_stop

# ---- the reserve is used up, and a deletion has freed just enough for an empty reserve file ----
brim_make btrfs
lokt_start
same "grants for a file that is not short" 100 "$(brim_grants 100 0)"
brim_fill
brim_writer_start
check "the reserve is used up" wait_until 60 eval 'brim_grants 50 0 >/dev/null; [ ! -e "$S/reserve.2" ]'
brim_empty
: >"$S/reserve.1" && chattr +C "$S/reserve.1" && fallocate -n -l 256K "$S/reserve.1" || fail "cannot make the empty file"
exec 7<"$S/reserve.1"
brim_fill
brim_writer_start
sleep 1 # the writer takes the last blocks, which would hide the fault
check "the log takes the file" wait_until 60 eval 'brim_grants 50 0 >/dev/null; [ ! /dev/fd/7 -ef "$S/reserve.1" ]'
check "it continues there" test /dev/fd/7 -ef "$(lib_stored | tail -n 1)"
exec 7<&-
lokt_stop

# ---- with a snapshot no file can be overwritten, so deleting the history would not help ----
brim_make btrfs
lokt_start
same "grants for a history" 20000 "$(brim_grants 20000 0)"
check "the snapshot" btrfs subvolume snapshot "$T/fs" "$T/fs/snapshot"
brim_fill
brim_writer_start
brim_grants 2000 8 >/dev/null
within "the history that is lost" 0 $((5 << 20)) "$(brim_metric dropped_bytes_total)"
check "a /run of the test's own" mount -t tmpfs none /run
printf '#!/bin/sh\nrm "%s"/fs/ballast.*\n' "$T" | install /dev/stdin free-disk.sh
brim_writer_stop
check "the manual's job that frees the disk" sh -c "$("$MANUAL" block loktfs.8 free-disk | sed "s,^[^f]*,,; s,/srv,$T,")"
same "grants with room again" 10 "$(brim_grants 10 100)"
lokt_stop
