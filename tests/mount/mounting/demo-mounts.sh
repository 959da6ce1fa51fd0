#!/usr/bin/env bash
# suites: checked first
# Checks that lokt uses a demo's private mount only if the caller names that mount. So a running demo never makes a real
# job fail, or take its lock in the wrong mount.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

own_mounts
unset LOKT_MOUNT
demo="$T/a demo/mount"
"$LOKT" demo mosaic --dir "${demo%/*}" --workers 1 --tile-delay 10s >"$T/demo.log" 2>&1 &
painter=$!
wait_until 20 test -e "$demo/status.json" || fail "the demo does not start: $(<"$T/demo.log")"

# locks_in MOUNT ARG…: lokt guard ARG… holds the lock "job" in this mount.
locks_in() {
	code 0 guard "${@:2}" -- grep -q '"state":"held"' "$1/status/job.json"
}

# ---- only the demo's mount ----
code 1 guard job -- touch "$T/ran"
refute "the job ran" test -e "$T/ran"
told "there is no lokt mount"
told "--mount DIR or LOKT_MOUNT: $demo"
code 1 doctor
told "needs --mount DIR: $demo"
code 0 prime
told "there is no lokt mount"

# ---- beside the user's mount ----
lokt_start
locks_in "$M" job
for command in status doctor prime; do
	"$LOKT" $command >"$T/said" 2>&1
	refute "lokt $command finds the demo's mount" grep -F -e several\ lokt -e "$demo" "$T/said"
done
told "$M"
echo 1h >"$M/freezes/mine"
same "the completion lists the user's mount" mine \
	"$(bash -c '. "$0" && _lokt_list freezes' "$lib_tree/tools/packaging/share/lokt.bash")"

# ---- named ----
locks_in "$demo" job --mount "$demo"
LOKT_MOUNT=$demo locks_in "$demo" job
code 0 freeze "$demo/run/x"
check "a path chooses its mount" test -e "$demo/freezes/run%2Fx"
"$LOKT" doctor --mount "$demo" >"$T/said" 2>&1
told "$demo is of type fuse.loktfs"

# ---- the user's mount is dead ----
lokt_slay
code 1 guard job -- true
told "the daemon of the mount at $M is gone"

kill -TERM $painter
wait $painter
same "the exit code of the demo" 143 $?
