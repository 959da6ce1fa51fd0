# shellcheck shell=bash
# For tests that fill a real XFS or Btrfs to the brim. Source it after lib.sh. The file system is at $T/fs, and has the state.
own_mounts
need perl flock
mkdir "$T/fs"
S=$T/fs/state brim_writer='' brim_boots=0
trap brim_writer_stop EXIT

# brim_make btrfs|btrfs-dup|btrfs-raid0|xfs|xfs-parent: mounts a new file system of this kind, or skips the test. btrfs-dup keeps
# two copies of its data, and xfs-parent has parent pointers.
brim_make() {
	brim_writer_stop
	! mountpoint -q "$T/fs" || umount "$T/fs" || fail "the last file system is in use"
	rm -f "$T/image" && truncate -s 320M "$T/image"
	need "mkfs.${1%-*}"
	case $1 in
	btrfs) mkfs.btrfs -q "$T/image" ;;
	btrfs-dup | btrfs-raid0) mkfs.btrfs -q -d "${1#*-}" "$T/image" ;;
	xfs) mkfs.xfs -q -n parent=0 "$T/image" || mkfs.xfs -q "$T/image" ;;
	xfs-parent) mkfs.xfs -q -n parent=1 "$T/image" || lib_parent_pointers_add ;;
	esac &>/dev/null || skip "no $1 can be made here"
	lib_brim_mount || skip "no $1 can be mounted here"
	: >"$T/fs/rest"
	lokt_forget
}

# lib_brim_mount: mounts the image. Btrfs does not commit in the background, since that would change the image during a copy.
lib_brim_mount() {
	mount -t btrfs -o loop,commit=3600 "$T/image" "$T/fs" 2>/dev/null || mount -o loop "$T/image" "$T/fs" 2>/dev/null
}

# lib_parent_pointers_add: makes an XFS with an older mkfs.xfs, and sets the bits for attributes, parent pointers and the
# exchange of ranges in its superblock. An empty file system needs no other change.
lib_parent_pointers_add() {
	local bits
	mkfs.xfs -q "$T/image" && bits=$(xfs_db -c 'sb 0' -c 'p features_incompat' "$T/image" | cut -d ' ' -f 3) &&
		xfs_db -x -c 'version attr1' "$T/image" &&
		xfs_db -x -c 'sb 0' -c "write -d features_incompat $((bits | 0xc0))" "$T/image"
}

# brim_leave BYTES: takes all free space but so much.
brim_leave() {
	fallocate -l $(($(stat -fc '%a * %S' "$T/fs") - $1)) "$(mktemp "$T/fs/ballast.XXX")" 2>/dev/null
}

# brim_fill: takes every free block.
brim_fill() {
	local size
	brim_leave 2000000
	for size in 64K 4K 4K; do
		dd if=/dev/zero bs=$size >>"$T/fs/rest" 2>/dev/null
		sync -f "$T/fs"
	done
}

# brim_writer_start: starts a program that takes each block that is freed.
brim_writer_start() {
	perl -e 'open(B, ">>", $ARGV[0]) or die; for (;;) { syswrite(B, "x" x 65536) or syswrite(B, "x" x 4096) or select(undef, undef, undef, 0.002) }' \
		"$T/fs/rest" &
	brim_writer=$!
}

# brim_writer_stop: ends that program, if it runs.
brim_writer_stop() {
	[ -z "$brim_writer" ] || die KILL "$brim_writer"
	brim_writer=''
}

# brim_empty: frees all that brim_fill and the writer have taken.
brim_empty() {
	brim_writer_stop
	rm "$T"/fs/ballast.* && : >"$T/fs/rest" && sync -f "$T/fs"
}

# brim_cut: a power failure. The file system has only what its disk had got, and the daemon starts in a new boot.
brim_cut() {
	brim_writer_stop
	lokt_kill
	cp --sparse=always "$T/image" "$T/image.cut"
	wait_until 10 umount "$T/fs" || fail "the file system is in use"
	mv "$T/image.cut" "$T/image"
	lib_brim_mount || fail "the file system is lost"
	echo "01234567-89ab-cdef-0123-4567890000$((10 + ++brim_boots))" >"$T/boot_id.$brim_boots"
	mount --bind "$T/boot_id.$brim_boots" /proc/sys/kernel/random/boot_id || skip "no other boot id can be shown here"
	lokt_start
}

# brim_grants COUNT REFUSALS: takes and releases a lock so often, or until it was refused more often than that. It pauses after each
# refusal for longer than the daemon waits to retry. Prints the number of grants.
brim_grants() {
	perl -e 'my ($count, $refusals, $lock) = @ARGV; my $n = 0;
		while ($n < $count) {
			if (open(F, "<", $lock)) { close F; $n++; next }
			last if $refusals-- == 0;
			select(undef, undef, undef, 0.3);
		}
		print $n' "$1" "$2" "$L/nightly-backup-of-the-database@overdue=26h"
}

# brim_metric NAME: prints the metric lokt_log_NAME.
brim_metric() {
	sed -n "s/^lokt_log_$1 //p" "$M/metrics"
}

# brim_token: prints the token of a new grant.
brim_token() {
	wait_until 10 "$TRY" "open:rw:$L/token@try" close || fail "no lock is granted: $(<"$M/why")"
	jq .token <"$L/token"
}

# brim_steps STEP…: after each of these commands a held lock has its one holder, and tokens rise.
brim_steps() {
	local step holder token last
	hold holder kept
	last=$(brim_token) || exit
	for step; do
		eval "$step"
		refute "after $step: a second holder" "$TRY" "open:rw:$L/kept@try" close
		same "after $step: the holder" "$holder" "$(status kept .holder.pid)"
		token=$(brim_token) || exit
		((token > last)) || fail "after $step: the token $token follows $last"
		last=$token
	done
	let_go "$holder"
	check "the log's chain" "$LOKT" --mount "$M" audit verify
}

# brim_survives: a held lock keeps its one holder, and tokens rise, when the server is killed, in an upgrade, and when the whole
# daemon is killed and starts again. There is only one upgrade, because a daemon that starts on a full disk cannot make the
# socket for the next.
brim_survives() {
	brim_steps lokt_die "brim_upgrade $LOKTFS" 'lokt_kill; lokt_start' 'lokt_kill; lokt_start'
}

# brim_inherits KIND [COMMAND…]: the same holds when this build follows the last release on a full file system of this kind,
# in place or after a kill. The command runs before the disk fills.
brim_inherits() {
	local old arrival
	old=$(brim_release) || exit
	for arrival in "brim_upgrade $LOKTFS" 'lokt_kill; lokt_start'; do
		brim_make "$1"
		LOKTFS=$old/loktfs lokt_start
		same "the release's grants with room" 2000 "$(brim_grants 2000 0)"
		"${@:2}"
		brim_fill
		brim_writer_start
		same "the release's grants on the full disk" 2000 "$(brim_grants 2000 1)"
		brim_steps "$arrival" 'lokt_kill; lokt_start'
		same "grants after $arrival" 2000 "$(brim_grants 2000 0)"
		lokt_stop
	done
}

# brim_upgrade LOKTFS: lets this daemon take the mount over.
brim_upgrade() {
	check "$1 takes over" "$1" --upgrade "$M"
	lokt_started
}

# brim_marks: prints a C for each of the log's newest file and the reserve files that Btrfs does not copy on write.
brim_marks() {
	lsattr "$S"/reserve.[012] "$(lib_stored | tail -n 1)" | awk '$1 ~ /C/ { printf "C" }'
}

# brim_release [VERSION]: prints the directory with the programs of this release or of the last one, or skips the test.
# shellcheck disable=SC2120 # the tests give a version
brim_release() {
	local programs last
	last=$(awk 'END { print $1 }' "$lib_tree/tests/promises/releases.txt")
	programs=$("$lib_tree/tests/promises/build-release.sh" "${1-$last}") ||
		case $? in
		77) echo "$programs" >&2 && return 77 ;;
		*) fail "cannot build ${1-$last}" ;;
		esac
	realpath "$programs"
}
