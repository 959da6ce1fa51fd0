#!/usr/bin/env bash
# A lock on a file that was lost with the session keeps the other processes of its host out. The story is in file-locks/lost.py.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/mount/files/file-locks/lib.sh" || exit 1

etcd_start 1
host_start other session_ttl=1m
host_start m session_ttl=6s
PYTHONPATH=$lib_tree/tests/mount/files/file-locks stories lost
lokt_started
lokt_stop
