#!/usr/bin/env bash
# suites: checked first
# umount returns before the daemon has ended. If a script then empties the state directory, the daemon leaves it empty.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start
"$LOKT" lock deploy 1h --mount "$M" >/dev/null || fail "no lease"
kill -STOP "$D" # a busy machine may run the daemon that late
fusermount3 -uz "$M" && rm -r "${S:?}"/*
kill -CONT "$D"
wait_until 10 lokt_ended || fail "the daemon does not end"
check "the directory stays empty: $(ls "$S")" test -z "$(ls "$S")"
