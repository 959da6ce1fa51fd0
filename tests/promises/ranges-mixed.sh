#!/usr/bin/env bash
# Byte ranges need all hosts of a cluster to be newer than the release 8bc865d. The file `why` names one that is not.
. "$(dirname "$0")/../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1
need python3

# try: prints what happens to a lock on one byte, and how many holders a lock on the whole file has after a part is unlocked.
try() {
	python3 - "$M" <<'END'
import errno, fcntl, json, os, sys
os.chdir(sys.argv[1])
fd = os.open("run/f", os.O_RDWR | os.O_CREAT)
try:
    fcntl.lockf(fd, fcntl.LOCK_EX, 1, 5)
    print("locked")
except OSError as error:
    print(errno.errorcode[error.errno], open("why").read())
fcntl.lockf(fd, fcntl.LOCK_EX)
fcntl.lockf(fd, fcntl.LOCK_UN, 5, 0)
print([holder.get("ranges") for holder in json.load(open("status/run%2Ff.json"))["holders"]])
END
}

etcd_start 1 --unsafe-no-fsync
host_start early session_ttl=1m
LOKTFS=$NEW/loktfs host_start late ranges,session_ttl=1m
try >"$T/said" 2>&1
told "ENOLCK run/f: a part of a file cannot be locked here; upgrade loktfs on host early"
told "[None]"

on early
upgrade
try >"$T/said" 2>&1
told "mount with -o ranges"
on late
wait_until 10 jq -e '.cluster.rules == 2' "$M/status.json" || fail "the rules stay old"
try >"$T/said" 2>&1
told "locked"
told "'start': 5"
