#!/usr/bin/env bash
# suites: checked first
# umount returns before the daemon has ended. If a script then empties the state directory, the daemon leaves it empty.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
own_mounts # elsewhere other tests copy the mount or look into it, and so keep it alive after the umount
: >"$T/fault"
with_library fault
export LOKT_LATE=$T/late

# stays_empty WHAT COMMAND…: the command stops the daemon, since a busy machine may run it that late.
stays_empty() {
	lokt_start
	"$LOKT" lock deploy 1h --mount "$M" >/dev/null || fail "$1: no lease"
	"${@:2}"
	wait_until 5 lib_halted "$D" || fail "$1: the daemon does not stop"
	fusermount3 -uz "$M" && rm -rf "${S:?}"/* "$LOKT_LATE" || fail "$1: cannot unmount and empty the directory"
	kill -CONT "$D"
	wait_until 10 lokt_ended || fail "$1: the daemon does not end"
	check "$1: the directory stays empty: $(ls "$S")" test -z "$(ls "$S")"
}

stop_now() {
	kill -STOP "$D"
}

# The daemon looks for its log whenever something is mounted.
stop_before_look() {
	mkdir "$T/other" && : >"$LOKT_LATE" && mount -t tmpfs none "$T/other" && umount "$T/other" || fail "cannot mount"
}

stays_empty "an idle daemon" stop_now
stays_empty "a daemon that is about to look" stop_before_look
