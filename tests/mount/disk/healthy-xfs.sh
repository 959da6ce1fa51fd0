#!/usr/bin/env bash
# suites: once extra long
# On an XFS with parent pointers, a log takes its runway only from a disk with plenty of room, and keeps it from then on.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/brim-lib.sh" || exit 1

free_mib() {
	echo $((($(stat -fc '%a * %S' "$T/fs")) >> 20))
}

# newest_mib: prints the space that the log's newest file takes.
newest_mib() {
	du -m "$(lib_stored | tail -n 1)" | cut -f 1
}

# ---- a steady 36M free ----
brim_make xfs-parent
brim_leave $((36 << 20))
lokt_start audit_max=1M
for round in 1 2 3; do
	same "round $round: the grants" 3000 "$(brim_grants 3000 0)"
	same "round $round: the metric" 0 "$(brim_metric disk_full)"
	within "round $round: the history" 1 $((2 << 20)) "$(wc -c <"$M/audit.jsonl")"
done

# ---- such a log has no runway, so it does not claim one when less is free ----
brim_leave $((22 << 20))
same "grants with 22M free" 3000 "$(brim_grants 3000 0)"
same "the metric with 22M free" 0 "$(brim_metric disk_full)"

# ---- it gets one when there is plenty of room, and keeps it while its own growth fills the disk ----
rm "$T"/fs/ballast.*
check "the runway comes" wait_until 60 eval '[ "$(brim_grants 1 0)" = 1 ] && (($(newest_mib) >= 16)) || ! sleep 1'
for kib in 1000 400 200 100 50; do
	brim_leave $(((24 << 20) + (kib << 10)))
	same "grants with ${kib}K over 24M free" 400 "$(brim_grants 400 0)"
	within "the MiB of the newest file after them" 16 18 "$(newest_mib)"
	rm "$T"/fs/ballast.*
	same "a grant with room" 1 "$(brim_grants 1 0)"
done

# ---- a runway that is mostly used is renewed, also by the next daemon ----
brim_leave $((10 << 20))
same "grants on the runway" 15000 "$(brim_grants 15000 0)"
lokt_stop
rm "$T"/fs/ballast.*
brim_leave $((80 << 20))
lokt_start audit_max=1M
same "a grant after that" 1 "$(brim_grants 1 0)"
within "the MiB of the next file" 16 18 "$(newest_mib)"
lokt_stop

# ---- twenty mounts that were each used once ----
brim_make xfs-parent
brim_leave $((200 << 20))
for ((i = 0; i < 20; i++)); do
	S=$T/fs/state$i
	lokt_forget
	lokt_start
	same "the grant of mount $i" 1 "$(brim_grants 1 0)"
	lokt_stop
done
within "the MiB that twenty states leave of 200" 90 200 "$(free_mib)"

# ---- a runway outlasts a stop, and goes from file to file with less room than the first one took ----
S=$T/fs/state0
brim_leave $((60 << 20))
lokt_forget
lokt_start audit_max=1M
first=$(lib_stored | tail -n 1)
same "grants with 60M free" 1000 "$(brim_grants 1000 0)"
refute "the log is in its first file" test "$first" = "$(lib_stored | tail -n 1)"
within "the MiB of the newest file" 16 18 "$(newest_mib)"
lokt_stop
brim_fill
brim_writer_start
lokt_start
same "grants on a disk that filled during a stop" 5000 "$(brim_grants 5000 0)"
lokt_stop
