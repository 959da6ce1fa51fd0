#!/usr/bin/env bash
# suites: checked
# A running host rewrites the file `cluster` of its state directory if that is missing or outdated. Without the file, the next
# mount would take the directory for that of a single host. But an exiting host leaves an emptied directory empty.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

is_right() {
	cmp -s "$S/cluster" right
}

etcd_start 1
host_start a session_ttl=3s
lokt_stop
cp "$S/cluster" outdated
host_start a session_ttl=3s
"$LOKT" lock deploy 1h >/dev/null || fail "no lease"
cp "$S/cluster" right
refute "the file has not changed with the mount" cmp -s outdated right

rm "$S/cluster"
check "an idle host brings the file back" wait_until 20 is_right

kill -KILL "$D"
wait_until 10 lib_dead "$D" && wait_until 15 serving a || fail "no new server"
at a
cp outdated "$S/cluster"
check "a new server replaces an outdated file" wait_until 20 is_right

# has_log: commits a line, and succeeds if the directory has a log.
has_log() {
	"$LOKT" guard job -- true && compgen -G "$S/log.*" >/dev/null
}

rm -r "${S:?}"/*
wait_until 20 has_log || fail "the log does not return"
lokt_stop
check "the file returns with the log" is_right
host_start a session_ttl=3s
check "the next mount is in the cluster" test -e "$M/leases/deploy"

kill -STOP "$D" # a busy machine may run the daemon that late
wait_until 5 lib_halted "$D" || fail "the daemon does not stop"
# rmdir also unmounts the copies in other tests' mount namespaces, which would keep the daemon running.
fusermount3 -uz "$M" && rmdir "$M" && rm -r "${S:?}"/* || fail "cannot unmount and empty the directory"
kill -CONT "$D"
wait_until 10 lokt_ended || fail "the daemon does not end"
check "the directory stays empty after umount: $(ls "$S")" test -z "$(ls "$S")"
