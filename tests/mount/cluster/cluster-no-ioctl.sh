#!/usr/bin/env bash
# suites: checked
# Where seccomp answers ioctl(2) with EPERM, lokt renews and releases through the files.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
need python3

number=$(echo SYS_ioctl | ${CC:-cc} -E -P -include sys/syscall.h - | tail -n 1)
filtered=(python3 "$lib_tree/tests/harness/helpers/sandbox.py" eperm "$number" "$LOKT")
"${filtered[@]}" --version || skip "this kernel has no seccomp"
etcd_start 1 --unsafe-no-fsync
host_start a session_ttl=1m

code 0 lock leased 1h --owner me
check "the renewal of a lease" "${filtered[@]}" renew leased 2h --owner me
same "its TTL" 7200000 "$(status leased .holder.ttl_ms)"
"${filtered[@]}" renew leased 1m --owner you
same "the renewal of another label's lease" 4 $?
check "a job under the lease" "${filtered[@]}" guard leased --owner me --under-lease -- true
check "the renewal of a hold" "${filtered[@]}" guard held --ttl 1m -- "$LOKT" renew held 1h

"${filtered[@]}" guard long --grace 15s -- sh -c 'until "$LOKT" audit long | grep -q renew; do sleep 0.2; done; exit 7'
same "the code of a job with --grace" 7 $?
check "its release" happened '.name == "long" and .event == "release" and .exit == 7'
