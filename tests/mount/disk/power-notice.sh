#!/usr/bin/env bash
# suites: checked
# A power failure that takes only unsynced lines gets one notice. Any other loss is still called damage, and is
# refused if the note of the last line that was synced for a client has reached the disk.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/damage-lib.sh" || exit 1
. "$lib_tree/tests/harness/power-lib.sh" || exit 1

need python3
unset -f cut # lib_stored needs cut(1)
# note get|set|remove [VALUE]: the attribute that says how far the log was synced.
note() {
	python3 -c 'import os, sys
call, path, *value = sys.argv[1:]
print((getattr(os, call + "xattr")(path, "user.lokt.synced", *map(os.fsencode, value)) or b"").decode())' "$1" "$S" "${@:2}"
}
# lose BYTES: all after so many bytes of the last file becomes zeros.
lose() {
	truncate -s "$1" "$file"
	truncate -s $((synced + 900)) "$file"
}
# note_is_current: the note has reached the end of $file, and both are on the disk.
note_is_current() {
	local start=${file##*/log.}
	[ $((10#$(note get))) = $((10#${start%.jsonl} + $(stat -c %s "$file"))) ] && sync "$file" "$S"
}
# scene NAME DAMAGE [RESTART]: a lease, the command RESTART, a hold and a power failure. The last synced line ends $synced
# bytes into $file. That is the lease's line, or the first one of a new server.
scene() {
	: >"$M/leases/$1"
	file=$(lib_stored | tail -n 1)
	synced=$(grep -b -m 1 "\"name\":\"$1\"" "$file" | awk -F: '{ print $1 + length($0) - length($1) }')
	if [ -n "${3-}" ]; then
		"$3"
		check "$1: the new server renews the note" wait_until 10 note_is_current
		synced=$(stat -c %s "$file")
	fi
	token=$(jq .token <>"$L/job")
	power_off
	disk_mount
	rm -f "$S"/set-aside.*
	eval "$2"
	: >"$T/daemon.log"
	lokt_launch lease_ttl=1h
	next=$(jq .token <>"$L/job")
	[ "$next" -gt "$token" ] || fail "$1: a token repeats"
	"$LOKT" --mount "$M" doctor >"$T/said"
}
calm() {
	scene "$@"
	check "$1: the notice" grep -q 'as in a power failure' "$T/daemon.log"
	refute "$1: a warning" grep -E 'damaged|failed their check|check the disk' "$T/daemon.log" "$T/said"
	check "$1: the lease" state_is "$1" held
}
# That note is written after the sync, so the power may fail before it is on the disk.
warns() {
	scene "$1" "$2; safe_note_drop" "${@:3}"
	check "$1: the warning" grep -q 'is damaged' "$T/daemon.log"
	check "$1: doctor" told 'check the disk'
}
note_sync() {
	sync "$S/end"
}
upgrade() {
	check "the upgrade" "$LOKTFS" --upgrade "$M"
	lokt_started
}

lokt_launch lease_ttl=1h
calm zeros 'lose $synced'
# After a longer jump the daemon would have to rewrite the file "tokens", which a full Btrfs refuses.
within "the tokens skipped" 1 1000000 $((next - token))
check "the log has the loss" happened '.event == "corrupt-break" and .detail == "end-missing"'
calm half-line 'lose $synced; printf "{\"seq" | dd of="$file" bs=1 seek=$synced conv=notrunc status=none'
calm later-checkpoint 'lose $synced; printf "%020d\n" $((token + 12000000)) >"$S/tokens"'
within "the tokens skipped if the file knows a later checkpoint" 12000000 13000000 $((next - token))
warns garbage 'lose $synced; echo junk >>"$file"'
# The note must have reached the disk with the lease.
warns confirmed 'lose $((synced - 1))'
warns no-note 'lose $synced; note remove'
calm upgraded 'lose $synced' upgrade
calm crashed 'lose $synced' lokt_die
warns upgraded-confirmed 'lose $((synced - 1))' upgrade
# An older version leaves the note as it was before its start, whatever it syncs.
: >"$M/leases/before"
stale=$(note get)$'\n'
lokt_stop
lokt_launch lease_ttl=1h
warns stale-note 'lose $((synced - 1)); note set "$stale"'
calm noted 'lose $synced' note_sync
scene refused 'lose $((synced - 1)); log_give_up "a synced line"' note_sync
# The way out must last, or the next power failure would need a person.
power_off
disk_mount
lokt_launch
lokt_stop
