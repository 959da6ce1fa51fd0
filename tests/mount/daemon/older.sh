#!/usr/bin/env bash
# suites: both long
# Checks on a simulated older kernel that a holder keeps its lock, and that no other process keeps that lock held.
# harness/helpers/older.c lists what such a kernel lacks.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

[ "$(id -u)" = 0 ] || skip "older.c needs root"
flights shared
echo 5.4 >"$T/older"
with_library older dying

# opener VAR NAME SIDE [AGAIN]: a process opens the lock, and the server dies before or after it replies to that. It opens
# the file by a descriptor that does not hold, so that this is one request.
opener() {
	local -n lib_opener=$1
	"$TRY" "open:path:$L/$2" pause open:rw:/proc/self/fd/3 pause >"$T/$2" 3>&- &
	lib_opener=$!
	wait_until 5 grep -q '^open OK' "$T/$2" || fail "$2: $(cat "$T/$2")"
	dying r "$3" 1 "${4:-0}"
	kill -USR1 "$lib_opener"
	wait_until 20 eval "[ \$(grep -c ^open '$T/$2') = 2 ]" || fail "$2 gets no answer"
	dying x b 0
	wait_until 20 jq -e . "$M/status.json" || fail "no service"
	lokt_started
}

dying x b 0
lokt_start deadlock_timeout=100ms,no_resend

# Ten seconds after a restart the server looks for the descriptors of which it does not know whether they arrived.
opener kept kept a
opener lost lost b 1 # every server crashes, until the supervisor refuses the open
# A search that cannot see every process settles nothing, and is repeated. This one can open no file.
files=$(prlimit --pid "$D" --nofile --output SOFT --noheadings --raw)
prlimit --pid "$D" --nofile=8: && sleep 11 && prlimit --pid "$D" "--nofile=$files:" || fail "no limit for the server"
check "one got its descriptor" grep -q '^open OK.*' <(tail -n 1 "$T/kept")
check "the other did not" grep -q '^open EIO' <(tail -n 1 "$T/lost")
wait_until 15 state_is lost free || fail "a lock that nobody has stays"
check "its end is logged" happened '.event == "auto-prune" and .name == "lost"'
same "a lock that is held stays" held "$(status kept .state)"
# shellcheck disable=SC2154 # opener sets it
die KILL "$kept"
wait_until 5 state_is kept free || fail "it does not end with its holder"

# A deadlock is found by the descriptors that the waiting processes have.
chain() {
	"$TRY" "open:rw:$L/$1" pause "open:rw:$L/$2" >"$T/$1" 2>&1 &
	wait_until 5 grep -q '^open OK' "$T/$1" || fail "$1: $(cat "$T/$1")"
}
chain a b
one=$!
chain b a
two=$!
kill -USR1 "$one" "$two"
wait_until 10 eval 'gone $one && gone $two' || fail "two wait for each other, for ever"
same "one of them is told" 1 "$(cat "$T/a" "$T/b" | grep -c '^open EDEADLK')"

# A daemon keeps no lock of the process that starts it.
mkdir "$T/m2" "$T/s2"
exec 9<>"$L/callers"
check "another mount" "$LOKTFS" -o "state=$T/s2" "$T/m2"
exec 9>&-
wait_until 5 state_is callers free || fail "the daemon of the other mount has it: $(status callers .holder)"
check "it is gone" umount "$T/m2"
# The address sanitizer itself needs /proc.
grep -q libasan <(ldd "$LOKT_BUILD/loktfs") || check "no /proc is needed to say the version" \
	unshare -m sh -c 'umount -l /proc && exec "$1" --version' sh "$LOKTFS"

# What a kernel cannot do is said at the start.
echo 5.2 >"$T/older"
refute "a kernel that is too old" "$LOKTFS" -o "state=$T/s2" "$T/m2"
check "it is said what it takes" grep -q 'use Linux 5.3 or later' <("$LOKTFS" -o "state=$T/s2" "$T/m2" 2>&1)
