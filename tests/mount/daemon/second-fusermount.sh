#!/usr/bin/env bash
# suites: checked first
# A fusermount3 that is not setuid comes first on PATH, as Homebrew's does. Lokt neither runs nor advises that copy.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

own_mounts
others_mount
[ -u /usr/bin/fusermount3 ] || skip "fusermount3 is not in /usr/bin"
cp "$LOKT" bin && install -D -t brew /usr/bin/fusermount3 || fail "cannot copy the programs"
LOKT=brewed

brewed() {
	as_user env PATH="$T/brew:$PATH" "$T/bin/$1" "${@:2}"
}

# start: mounts, and sets pids to the daemon's two processes.
start() {
	code 0 loktfs "$M"
	mapfile -t pids < <(as_user cat "$M/status.json" | jq '.daemon | .pid, .supervisor_pid')
}

slay() {
	kill -STOP "${pids[@]}" && kill -KILL "${pids[@]}"
	wait_until 5 lib_dead "${pids[0]}" && wait_until 5 lib_dead "${pids[1]}" || fail "the daemon survives SIGKILL"
}

start
kill -TERM "${pids[1]}"
wait_until 10 lib_dead "${pids[1]}" || fail "the daemon survives SIGTERM"
refute "the daemon leaves a dead mount" mounted

start
brewed lokt doctor --mount "$M" >said
check "doctor names the copy that works" grep -E '^ok +fusermount3 +(/usr)?/bin/fusermount3' said
code 1 loktfs -o "state=$T/home/second" "$M"
told "end it with: /usr/bin/fusermount3 -u $M"

# Both programs clear a dead mount.
slay
start
slay
code 0 lokt unmount "$M"
refute "lokt unmount leaves a dead mount" mounted

# Without the system's copy, the advice is to install that one.
mount --bind /dev/null /usr/bin/fusermount3 || fail "cannot cover fusermount3"
code 1 lokt doctor --mount "$M"
told "install the package fuse3"
refute "doctor advises setuid for the copy" grep 'chmod u+s' said
code 1 loktfs "$M"
told "install fusermount3"
umount /usr/bin/fusermount3
