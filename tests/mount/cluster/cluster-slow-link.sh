#!/usr/bin/env bash
# suites: checked
# Checks that over a slow link, a large write is sent to etcd only once, and comes back only once on the host's etcd
# watch.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
need python3

size=400000 # a second for each direction

carried() {
	awk '{ sum += $1 } END { print sum }' "$T/link"
}

# A machine that stalls can cause a repeat, so one of three writes is enough.
crosses_once() {
	local before
	before=$(carried)
	dd if=/dev/urandom iflag=fullblock of="$M/files/large" bs=$size count=1 conv=notrunc status=none &&
		(($(carried) - before < size * 5 / 2))
}

etcd_start 1
port=$(etcd_port)
python3 "$lib_tree/tests/mount/cluster/slow-link.py" "$port" "${ETCD_URLS[0]}" $size >"$T/link" &
wait_until 10 grep ready "$T/link" || fail "the link does not start"

ETCD_OPTIONS=etcd=127.0.0.1:$port host_start a session_ttl=1m
crosses_once || crosses_once || crosses_once || fail "three writes of $size bytes moved $(carried) bytes"
lokt_stop
