#!/usr/bin/env bash
# suites: checked first
# Checks that the server never appends lines in the current format to a log file in an older format, so that an older
# loktfs can still read that file. The sample log is from another boot, which makes the server write a few lines before it
# can begin a new file.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need jq tar
sample=$lib_tree/tests/promises/formats/format-3.tgz

# sample_use: puts the sample into the state directory, and sets `old` to its last file and `lines` to that file's length.
sample_use() {
	lokt_forget
	rm -rf "$T/state" "$S"
	tar -xzf "$sample" --no-same-owner -C "$T" state 2>/dev/null && mv "$T/state" "$S" || fail "no sample"
	old=$(printf '%s\n' "$S"/log.*.jsonl | tail -n 1)
	lines=$(wc -l <"$old")
}
# moved_on WHAT: the new rules work, and their lines are in a new file.
moved_on() {
	wait_until 10 eval '"$TRY" "open:rw:$L/new" | grep -q "^open EBUSY"' || fail "$1: the log stays unwritable"
	check "$1: the sample's freeze is lifted" rm "$M/freezes/@all@uid=0"
	expect 'open OK' "open:rw:$L/new@slots=2,every=1h"
	check "$1: the grant has a slot" happened '.name == "new" and .slot == 0'
	lokt_stop
	same "$1: new lines in the old file" "" \
		"$(tail -n +$((lines + 1)) "$old" | jq -c 'select(.event == "settings" or .name == "new" or .event == "stop")')"
}

sample_use
lokt_start ""
moved_on "a sound disk"

# Every sync fails, so no new file can be begun for a while. See fault.c.
with_library fault
sample_use
printf '%12d%12d%12d%12d%12d\n' 0 5 0 0 0 >"$T/fault"
lokt_start ""
expect 'open EIO' "open:rw:$L/new"
printf '%12d%12d%12d%12d%12d\n' 0 0 0 0 0 1<>"$T/fault"
moved_on "a failing disk"
