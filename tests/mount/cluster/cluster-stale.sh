#!/usr/bin/env bash
# After a grant, a descriptor that was open already shows what another host wrote, by each way that uses the kernel's cache.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

etcd_start 1
host_start a
host_start b
check "the same as on a disk" python3 "$lib_tree/tests/mount/cluster/stale.py" a b
check "the prober's name is its own" test ! -e a/.refresh
