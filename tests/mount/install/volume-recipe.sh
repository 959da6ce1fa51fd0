#!/usr/bin/env bash
# suites: once
# The first volume of lokt-containers(7) gives a container the host's own /mnt/lokt, also after a restart of the daemon. A volume
# of the mount itself does not. A mount namespace stands in for the container.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

own_mounts
line=$("$MANUAL" block lokt-containers.7 'LOKT_MOUNT=/lokt/lokt \
    -u 1000') || fail "the page has no recipe for /mnt/lokt"
[[ $line =~ -v\ /mnt:(/[a-z]+):rslave\ -e\ LOKT_MOUNT=([^ ]+) ]] || fail "the recipe has another volume: $line"
volume=$T${BASH_REMATCH[1]} inside=$T${BASH_REMATCH[2]}

mkdir mnt "$volume" itself
check "the host's /mnt" mount -t tmpfs --make-shared none mnt
M=$T/mnt/lokt L=$T/mnt/lokt/locks
mkdir "$M"
lokt_start
unshare -m --propagation slave sh -ec 'mount --rbind mnt "$0"; mount --bind mnt/lokt itself; : >ready; exec sleep 900' "$volume" &
container=$!
wait_until 10 test -e ready || fail "the container does not start"

# tried MOUNT: prints the exit code of a job in the container.
tried() {
	nsenter -t "$container" -m "$LOKT" guard backup --try --mount "$1" -- true >/dev/null 2>&1
	echo $?
}

hold holder backup
same "beside the host's job" "2 2" "$(tried "$inside") $(tried "$T/itself")"
let_go "$holder"
lokt_kill
lokt_start
same "after a restart" "0 1" "$(tried "$inside") $(tried "$T/itself")"
die KILL "$container"
lokt_stop
