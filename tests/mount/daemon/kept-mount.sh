#!/usr/bin/env bash
# suites: checked
# After an unmount, a mount lives on for the processes that have files open in it, or a copy of it in their own mount
# namespace. loktfs names them when it cannot mount there again, and never offers a second lock service for one mount
# point.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

own_mounts # or the mounts of other tests' processes would have a copy of ours

# refuses WORDS [DIR]: loktfs does not mount at DIR ($M), and says that
refuses() {
	said=$("$LOKTFS" -o "state=$S" "${2:-$M}" 2>&1 </dev/null)
	same "the exit code" 1 $?
	[[ $said = *"$1"* ]] || fail "it says: $said
    not: $1"
}
supervisor() {
	jq .daemon.supervisor_pid "$M/status.json"
}

lokt_start
first=$(supervisor)
kill -KILL "$first"
wait_until 10 eval '[ "$(supervisor)" != "$first" ]' || fail "no new supervisor"
lokt_started
last=$(supervisor)

mkdir "$T/other"
refuses "$S is in use by loktfs at $M (pid " "$T/other"
[[ $said =~ \(pid\ ($D|$last)\)\;\ stop\ that\ daemon,\ or\ give\ -o\ state=DIR ]] || fail "it says: $said"

unshare -m --propagation private sleep 1000 &
container=$!
wait_until 5 grep -qx sleep "/proc/$container/comm" || fail "no container"
umount "$M" || fail "it cannot be unmounted"
refuses "cannot mount at $M: the previous mount is still in use by pid $container (sleep); end them"
[[ $said != *state=* ]] || fail "it offers a second service: $said"
die KILL "$container"
wait_until 10 lib_dead "$D" || fail "the daemon outlives its mount"

lokt_start
hold holder x
umount -l "$M"
refuses "cannot mount at $M: the previous mount is still in use by pid $holder (lokt-try); end them, or stop the daemon of that mount: kill "
kill "${said##* }" # as it says
wait_until 10 lib_dead "$D" || fail "the daemon does not stop"
lokt_start
die KILL "$holder"

mkdir "$T/b"
mount --move "$M" "$T/b" || fail "it cannot be moved"
refuses "cannot mount at $M: its daemon is still running, and is mounted at $T/b; end it with: fusermount3 -u $T/b"
umount "$T/b"
wait_until 10 lib_dead "$D" || fail "the daemon outlives its mount"
