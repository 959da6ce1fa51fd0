#!/usr/bin/env bash
# suites: checked first
# A failed first attempt to mount does not affect the next one. A first mount also works where root has no rights in the
# home, as with root_squash.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1

# first: the user's mount is a new one.
first() {
	at_home 0 lokt mount
	refute "a warning: $(<"$T/said")" grep -q 'served \|older' "$T/said"
	at_home 0 lokt guard x -- true
	at_home 0 lokt unmount
	through=()
	rm -r "$T/home/.local"
}

# ---- the kernel refuses ----
through=(setpriv --bounding-set -sys_admin)
at_home 1 lokt mount
through=()
first

# ---- root's attempt is no system mount that is down, also in a directory that systemd made ----
refute "root mounted" setpriv --bounding-set -sys_admin lokt mount
first
mkdir -p /var/lib/lokt/mnt-lokt
refute "root mounted" setpriv --bounding-set -sys_admin lokt mount
first

# ---- the server refuses ----
code 1 mount -o "cluster=x,etcd=https://127.0.0.1:1,ca=$T/bin/lokt"
first

# ---- root_squash, with new folders and with those of an earlier release ----
umask 077
squash=(setpriv --bounding-set "-dac_override,-dac_read_search")
through=("${squash[@]}")
first
at_home 0 mkdir -p "$own"
through=("${squash[@]}")
first
