#!/usr/bin/env bash
# The mount's README fits a screen, and each of its lines does what its comment says.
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
printf '#!/bin/sh\nread -r _ <"%s"\n' "$T/gate" | install /dev/stdin bin/sleep

# typed COMMENT [NEXT]: runs the line whose comment begins so in the mount, and then NEXT in the same shell.
typed() {
	local line
	line=$(grep -F "  # $1" "$M/README") || fail "the README lacks: $1"
	echo "$line" >>"$T/typed"
	env -C "$M" PATH="$T/bin:$PATH" sh -c "$line"$'\n'"${2-}"
}

# is FILTER VALUE: the README's look at the lock shows this.
is() {
	[ "$(typed 'who holds it' | jq -r "$1")" = "$2" ]
}

# soon FILTER VALUE: waits for that.
soon() {
	wait_until 10 is "$@" || fail "$1 is not $2: $(<"$M/status/db.json")"
}

# Two scripts exclude each other.
typed 'held while' &
first=$!
soon .state held
typed 'in a script' 'sleep 5' &
second=$!
soon '.waiters | length' 1
same "the names in use" db "$(typed 'the names')"
refute "a try gets a held lock" typed 'the same, but fail'
refute "a lease gets a held lock" typed 'take it'
check "the reason" grep '^leases/db: db is held by ' <(typed 'take it' 'cat why' 2>&1)
echo >gate
wait $first || fail "the first script fails"
soon '[.state, (.waiters | length)] | join(" ")' 'held 0'
echo >gate
wait $second || fail "the second script fails"
soon .state free

# A lease is kept, renewed, frozen and released.
check "a lease" typed 'take it'
soon .holder.ttl_ms 600000
check "its renewal" typed 'renew it'
soon .holder.ttl_ms 1800000
check "a freeze" typed 'freeze it'
check "the holder keeps the lock" test -e "$M/leases/db"
check "the release" typed 'release it'
refute "a frozen lock is granted" bash -c "echo 1m >'$M/leases/db'"
check "the reason" grep '^leases/db: db is frozen by ' <(typed 'why your')
check "the thaw" typed 'thaw it'
soon .state free

typed 'follow the log' >log &
reader=$!
check "a later event" bash -c "echo 1m >'$M/leases/later'"
wait_until 10 grep -q '"name":"later"' log || fail "the log is not followed: $(<log)"
same "lines that were not run" "" "$(grep '^ ' "$M/README" | grep -vxFf typed)"
lokt_stop
wait $reader || :
