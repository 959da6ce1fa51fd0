#!/usr/bin/env bash
# suites: checked
# Users' own mounts beside the system's mount. Commands ignore the mounts of other users, and guard and lock respect the
# holds on the caller's own mount.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1

trap 'umount -l /mnt/lokt 2>/dev/null' EXIT
[ -e /etc/fuse.conf ] || skip "there is no /etc/fuse.conf"
echo user_allow_other >"$T/fuse.conf"
check "fuse.conf" mount --bind "$T/fuse.conf" /etc/fuse.conf

at_home 0 lokt mount -o allow_other
at_home 0 lokt lock deploy --owner ci-1
at_home 0 lokt lock data --shared
at_home 0 lokt lock gpu --slots 2
mkfifo -m 666 "$T/end"
# shellcheck disable=SC2016 # for that shell
lib_at_home lokt guard backup -- sh -c 'read -r _ <"$0" && lokt guard backup --reenter -n -- true' "$T/end" &
first=$!
wait_until 5 "$LOKT" exists backup >/dev/null || fail "the first backup gets no lock"
need script
script -qec "$LOKT mount /mnt/lokt -o allow_other,timeout=300ms" /dev/null </dev/null >"$T/said" || fail "no mount"
told "prefer this mount to their own"

# ---- the user's next runs are kept out ----
at_home 2 lokt guard backup -n -- false
told "on your own mount at $own"
at_home 7 lokt guard other+backup -F -n -q -E 7 -- false
[[ $(<"$T/said") != *"held by"* ]] || fail "-q names the holder"
at_home 2 lokt guard backup -- false
told "gave up"
at_home 1 lokt guard backup --latest -q -E 0 -- true
at_home 2 lokt guard gpu --slots 2 -n -- false
at_home 2 lokt guard data -n -- false
at_home 2 lokt lock deploy --owner ci-1
at_home 2 lokt lock deploy --owner ci-2 --reenter -w 1ms

# ---- but not needlessly ----
at_home 0 lokt guard backup -n --mount /mnt/lokt -- true
at_home 0 lokt guard data --shared -n -- true
at_home 0 lokt guard deploy --under-lease --owner ci-1 -n -- true
at_home 0 lokt lock deploy --owner ci-1 --reenter
at_home 0 env --ignore-signal=CHLD lokt guard other -F -- grep -E '^SigIgn:.*[13579bdf]....$' /proc/self/status
lib_at_home lokt lock backup --wait >"$T/waiter" 2>&1 &
waiter=$!
wait_until 5 grep -q waiting "$T/waiter" || fail "the waiter says: $(<"$T/waiter")"
code 3 exists backup
echo >"$T/end"
wait $first || fail "the first backup's nested guard"
wait $waiter || fail "the waiter says: $(<"$T/waiter")"
code 0 exists backup

# ---- a freeze there blocks too ----
at_home 0 lokt freeze 'prod-*' 1h --label holidays --mount "$own"
at_home 2 lokt guard other+prod-web -- false
told "frozen by"
told "on your own mount at $own"
at_home 2 lokt lock prod-web -w 1m
at_home 0 lokt guard prod-web --ignore-freeze holidays -- true
lib_at_home lokt guard prod-web --wait --timeout 1m -- true >"$T/thawed" 2>&1 &
waiter=$!
wait_until 5 grep -q waiting "$T/thawed" || fail "the waiter says: $(<"$T/thawed")"
at_home 0 lokt unfreeze 'prod-*' --label holidays --mount "$own"
wait $waiter || fail "the waiter says: $(<"$T/thawed")"

# ---- a mount that hangs, or is dead, stops no job ----
mapfile -t pids < <(command jq '.daemon | .pid, .supervisor_pid' "$own/status.json")
kill -STOP "${pids[@]}"
code 0 guard gpu -n -- true
same "what root's job says" "" "$(<"$T/said")"
at_home 0 lokt guard other -n -- true
told "cannot read your own mount at $own"
kill -KILL "${pids[@]}"
at_home 0 lokt guard other -n -- true
told "cannot read your own mount at $own"
wait_until 5 lib_dead "${pids[0]}" || fail "the server survived SIGKILL"
at_home 0 lokt mount "$own"

# ---- no job moves to the user's mount while the system's is down ----
umount /mnt/lokt
code 1 guard other -n -- true
at_home 1 lokt guard other -n -- true
code 0 guard other -n --mount "$own" -- true

# ---- a mount that root has set up is the system's, whichever user runs it ----
echo "lokt $own fuse.loktfs allow_other,setuid=nobody 0 0" >"$T/fstab"
if mount --bind "$T/fstab" /etc/fstab; then
	code 0 guard other -n -- true
fi
at_home 0 lokt unmount "$own"
