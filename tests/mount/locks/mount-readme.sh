#!/usr/bin/env bash
# suites: checked first
# The mount's README fits a screen, and each of its lines does what the text says. idioms.sh gives them rivals.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start
check "the text is that of the tree" cmp "$lib_tree/fs/files/views/readme.txt" "$M/README"
within "its lines, with room for the command and the next prompt" 1 22 "$(wc -l <"$M/README")"
within "its columns" 1 80 "$(wc -L <"$M/README")"
refute "it can be written" bash -c "echo x >'$M/README'"
refute "it can be removed" rm -f "$M/README"

# The stand-in for sleep works until the test opens the gate.
mkdir bin
mkfifo gate
exec 8<>gate # or the close of one echo could end the next read
printf '#!/bin/sh\nread -r _ <"%s"\n' "$T/gate" | install /dev/stdin bin/sleep

# typed PATTERN [NEXT]: runs the lines that match in the mount, and then NEXT in the same shell.
typed() {
	local lines
	lines=$(grep "^  .*$1" "$M/README") || fail "the README lacks: $1"
	echo "$lines" >>"$T/typed"
	env -C "$M" PATH="$T/bin:$PATH" sh -c "$lines"$'\n'"${2-}"
}

# shows PATTERN: the README's look at the mount has such a line.
shows() {
	typed status.txt >said
	grep -qE "$1" said
}

# soon PATTERN: waits for that.
soon() {
	wait_until 10 shows "$1" || fail "no line matches $1: $(<said)"
}

# Two scripts exclude each other. A freeze refuses the next, and leaves the holder alone.
typed 'locks/db$' &
first=$!
soon '^db +held '
typed 'locks/db$' &
second=$!
soon '^db +waiting '
echo >gate
wait $first || fail "the first script fails"
wait_until 10 eval '! shows waiting' || fail "the second script does not get its turn"
check "a freeze" typed '>freezes'
check "the reason" grep '^locks/db: db is frozen by .*repairs' <(typed 'locks/db$' 'cat why' 2>&1)
soon '^db +held '

# The break takes the token that the table shows, and the job keeps running.
token=$(awk '$2 == "held" { print $6 }' said)
line=$(grep '^  rm locks' "$M/README" | tee -a typed)
check "a break" env -C "$M" sh -c "${line/token=7/token=$token}"
refute "the broken lock is held" shows held
echo >gate
wait $second || fail "the second script fails"

typed overdue &
soon '^backup +new +no '
echo >gate
wait $!
soon '^backup +ok +no '

typed read=slot &
soon '^testdb +held .* 0 '
echo >gate
wait $! || fail "the script in the pool fails"

check "a reservation" typed leases
soon '^staging +held .* lease .* 1h59m +demo$'

typed recent.txt >log &
check "a later event" bash -c "echo 1m >'$M/leases/later'"
wait_until 10 grep -qE 'acquire +later ' log || fail "the events are not followed: $(<log)"
same "lines that were not run" "" "$(grep '^ ' "$M/README" | grep -vxFf typed)"
