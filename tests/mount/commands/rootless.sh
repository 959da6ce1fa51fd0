#!/usr/bin/env bash
# suites: checked first
# Checks that in a rootless container, lokt doctor reports the rights of the real user outside the container, and that a
# refusal explains how to run the container.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1
others_ready
cp "$LOKT" bin
export LOKT_MOUNT=$M
rootless() { as "$ada" unshare -rmpf --mount-proc "$@" >said 2>&1; }
rootless true || skip "a user cannot start a container here: $(<said)"

lokt_start allow_other
rootless bin/lokt doctor
told "(uid $ada) can acquire locks, and break and freeze what you hold"

lokt_stop
lokt_start
refute "a job on another user's mount" rootless bin/lokt guard x -- true
told "--userns=keep-id"
refute "doctor there" rootless bin/lokt doctor
refute "it checks what only a daemon needs" grep -E '^\w+ +(fuse|privilege|fusermount3) ' said
