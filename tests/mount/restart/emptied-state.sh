#!/usr/bin/env bash
# suites: checked first
# umount returns before the daemon has ended. If a script then empties the state directory, the daemon leaves it empty.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
[ "$(id -u)" != 0 ] || own_mounts # a copy of the mount in another test's namespace would outlast the umount

lokt_start
"$LOKT" lock deploy 1h --mount "$M" >/dev/null || fail "no lease"
kill -STOP "$D" # a busy machine may run the daemon that late
wait_until 5 lib_halted "$D" || fail "the daemon does not stop"
# Without root there may still be such a copy, and rmdir unmounts it.
fusermount3 -uz "$M" && rmdir "$M" && rm -r "${S:?}"/* || fail "cannot unmount and empty the directory"
kill -CONT "$D"
wait_until 10 lokt_ended || fail "the daemon does not end"
check "the directory stays empty: $(ls "$S")" test -z "$(ls "$S")"
