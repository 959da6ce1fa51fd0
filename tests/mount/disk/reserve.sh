#!/usr/bin/env bash
# suites: checked first
# Checks that on a full disk the server deletes its oldest log files, still grants locks, and keeps its state through
# crashes and restarts.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
skip_on_cluster 'Locks and files are stored in etcd, not in the state directory'

need jq perl flock
[ "$(id -u)" = 0 ] || skip "mounting a tmpfs needs root"
disk() { # OPTIONS
	mount -t tmpfs -o "mode=700,$1" lokt-test "$S" 2>/dev/null || skip "no tmpfs can be mounted here"
}
# grants COUNT [FILE]: takes and releases a lock. Before each grant it appends to FILE until the disk is full.
grants() {
	same "grants" "$1" "$(perl -e '
		my ($count, $lock, $file) = @ARGV;
		my $n = 0;
		open(B, ">>", $file) if $file;
		while ($n < $count) {
			1 while $file && syswrite(B, "x" x 4096);
			open(F, "<", $lock) && close F or last;
			$n++;
		}
		print $n' "$1" "$L/job" "${2-}")"
}
metric() {
	sed -n "s/^lokt_log_$1 //p" "$M/metrics"
}
intact() {
	check "$1: the lease" state_is lease held
	check "$1: the freeze" state_is frozen frozen
	cat "$M/audit.jsonl" >"$T/log"
	verify_chain "$T/log" '*'
}
start() { # OPTIONS
	lokt_start "$@"
	echo 1h >"$M/leases/lease"
	echo 1h >"$M/freezes/frozen"
}

# Another program takes each block that is freed. The mount is new, so it has only its reserve.
disk size=1m
start
check "doctor warns" grep -qE '^warn +space ' <("$LOKT" --mount "$M" doctor)
exec 7>"$M/run/unlocked"
flock 7
same "not full yet" 0 "$(metric disk_full)"
grants 800 "$S/ballast"
same "the metric" 1 "$(metric disk_full)"
[ "$(metric dropped_bytes_total)" -gt 0 ] || fail "no history was given up"
check "the log says so" happened '.event == "recover" and (.detail // "" | test("^disk-full,dropped_bytes=[1-9]"))'
for i in {1..20}; do # the log passes through its short first file too
	grants 30 "$S/ballast"
	check "a new lock file" flock -n "$M/run/new$i" true
done
flock -u 7
lokt_die
check "an unlock survives a crash" flock -n "$M/run/unlocked" true
exec 7>&-
intact "after a crash"

# A new mount on the full disk finds half a line.
lokt_stop
file=$(lib_stored | tail -n 1)
printf '{"seq":' | dd of="$file" bs=1 seek="$(sed '$d' "$file" | wc -c)" conv=notrunc status=none
lokt_start
grants 300 "$S/ballast"
same "the half line is quarantined" '{"seq":' "$(cat "$S"/set-aside.*)"
intact "after a restart"

# A power failure after a failed sync cuts the file before the last. The log still needs the space of its history.
lokt_stop
file=$(lib_stored | tail -n 2 | head -n 1)
printf '%300s' '' | dd of="$file" bs=1 seek=$(($(sed '$d' "$file" | wc -c) - 300)) conv=notrunc status=none
lokt_start
grants 1000 "$S/ballast"
intact "after a gap in the history"

# With space again, the reserve comes back and the padding goes.
mount -o remount,size=8m "$S"
for ((i = 0; i < 20 && $(metric disk_full); i++)); do
	grants 50
done
same "no longer full" 0 "$(metric disk_full)"
check "the reserve" test -s "$S/reserve.1" -a -s "$S/reserve.2"
check "a backup of the reserve in the oldest format" tar --format=ustar -cf "$T/backup.tar" -C "$S" .
lokt_stop
umount "$S"

# The log itself reaches the end of the disk, and then the last inode.
for options in size=600k size=8m,nr_inodes=11; do
	disk "$options"
	start audit_max=448K
	grants 1600
	[ "$(metric dropped_bytes_total)" -gt 0 ] || fail "$options: no history was given up"
	lokt_die
	intact "$options"
	lokt_stop
	umount "$S"
done

# Without a reserve or history grants stop, and unlocks still reach the log.
disk size=1m
start
exec 7>"$M/run/unlocked"
flock 7
rm "$S"/reserve.*
dd if=/dev/zero of="$S/ballast" bs=4k status=none 2>/dev/null
for ((i = 0; i < 1000; i++)); do
	true 2>/dev/null <"$L/job" || break
done
same "grants have stopped" 0 "$(metric writable)"
flock -u 7
lokt_die
rm "$S/ballast"
wait_until 10 flock -n "$M/run/unlocked" true || fail "a crash has undone the unlock"
exec 7>&-
lokt_stop
