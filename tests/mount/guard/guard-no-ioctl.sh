#!/usr/bin/env bash
# suites: checked
# A sandbox that answers each ioctl with ENOTTY looks like a daemon that says "your hold exists". A guard in such a sandbox must
# still notice the break of a hold that has outlived its daemon.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

number=$(echo SYS_ioctl | ${CC:-cc} -E -P -include sys/syscall.h - | tail -n 1)
sandbox=(python3 "$lib_tree/tests/harness/helpers/sandbox.py" enotty "$number")
"${sandbox[@]}" true || skip "this kernel has no seccomp"

lokt_start
statx=$(echo SYS_statx | ${CC:-cc} -E -P -include sys/syscall.h - | tail -n 1)
check "a job where statx(2) is refused" python3 "${sandbox[1]}" eperm "$statx" "$LOKT" guard other --mount "$M" -- true

"${sandbox[@]}" "$LOKT" guard x --mount "$M" -- ./work x 2>x.err &
guards[x]=$!
works x
lokt_kill
lokt_start
sleep 3 # guard finds its hold in the new status, and would then trust the ioctl
code 0 unlock x --force --mount "$M"
ends x
returns x 137
