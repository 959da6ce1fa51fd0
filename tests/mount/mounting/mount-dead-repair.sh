#!/usr/bin/env bash
# suites: checked
# lokt mount repairs a dead mount without a warning, although an old note names another directory. That note stays if the mount
# point is immutable, and it is the only one that the dead mount does not hide.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1
need chattr

M=/mnt/lokt
mkdir $M
check "a plain mount" loktfs $M
code 0 unmount $M
code 0 mount $M -o state=/mnt/disk
code 0 lock --mount $M deploy 1h
unshare -m sh -c "umount -l $M && chattr +i $M" 2>/dev/null || skip "tmpfs cannot be immutable here"
code 0 unmount $M
code 0 mount $M

mapfile -t both < <(jq '.daemon | .pid, .supervisor_pid' $M/status.json)
kill -STOP "${both[@]}" # each would start the other again
kill -KILL "${both[@]}"
for pid in "${both[@]}"; do
	wait_until 5 lib_dead "$pid" || fail "$pid survives SIGKILL"
done
code 0 mount $M
refute "a warning: $(<"$T/said")" grep -q 'was served' "$T/said"
code 0 exists --mount $M deploy
code 0 unmount $M
