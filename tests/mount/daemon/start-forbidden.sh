#!/usr/bin/env bash
# suites: checked first
# Without /dev/fuse or the right to mount, each way to start a mount says what a container or AppArmor must allow.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

own_mounts
others_mount
cp "$LOKT" "$T/bin"
helper=$(command -v fusermount3)
container='--device /dev/fuse --cap-add SYS_ADMIN --security-opt apparmor=unconfined'
export ASAN_OPTIONS=detect_leaks=0

# refusal TEXT COMMAND…: the command fails with that advice. Only a missing fusermount3 is to be installed.
refusal() {
	"${@:2}" </dev/null >"$T/said" 2>&1 && fail "it succeeds: ${*:2}"
	told "$1"
	[[ $1 = *install* ]] || refute "it advises an installation" grep -E 'install.*fuse' "$T/said"
}

# starts TEXT PREFIX…: all ways to mount, run through PREFIX, fail with that advice.
starts() {
	refusal "$1" "${@:2}" "$T/bin/loktfs" -o "state=$T/home/state" "$M"
	refusal "$1" "${@:2}" "$T/bin/lokt" mount -o "state=$T/home/state" "$M"
	refusal "$1" "${@:2}" "$T/bin/lokt" demo mosaic --private --dir "$T/home/mosaic"
	rm -rf "$T/home/state" "$T/home/mosaic"
}

# forbidden TEXT PREFIX…: lokt doctor has the advice too.
forbidden() {
	starts "$@"
	refusal "$1" "${@:2}" "$T/bin/lokt" doctor --mount "$M"
}

# covered FILE PATH COMMAND…: runs the command while the file covers that path.
covered() {
	mount --bind "$1" "$2" || fail "cannot cover $2"
	"${@:3}"
	umount "$2"
}

powerless() {
	setpriv --bounding-set -sys_admin --inh-caps -sys_admin "$@"
}

# Podman's root may not use mknod(2).
deviceless() {
	mkdir -p "$T/dev" && : >"$T/dev/null"
	unshare -m sh -c 'mount --bind /dev/null "$0/null" && mount --rbind "$0" /dev && exec "$@"' "$T/dev" "$@"
}

nobody=(env "HOME=$T/home" XDG_STATE_HOME= setpriv "--reuid=$user" "--regid=$user" --clear-groups)
forbidden "$container" powerless
forbidden "$container" powerless "${nobody[@]}"
forbidden "$container" deviceless
forbidden "$container" deviceless "${nobody[@]}"
forbidden no_new_privs as_user --no-new-privs

cp "$helper" "$T/plain" && chmod 755 "$T/plain"
covered "$T/plain" "$helper" forbidden 'setuid root' as_user

# A test loads no profile into the kernel. This script answers as fusermount3 does under Ubuntu's.
printf '#!/bin/sh\necho "fusermount3: mount failed: Permission denied" >&2\nexit 1\n' | install /dev/stdin "$T/confined"
covered "$T/confined" "$helper" starts "both mount and umount for the folder in /etc/apparmor.d/local/fusermount3" as_user

# The mosaic shows only the last line of loktfs, so that line has the reason.
mkdir -m 755 "$T/foreign"
refusal "cannot mount at $T/foreign: fusermount3: user has no write access" as_user "$T/bin/loktfs" "$T/foreign"
refute "it blames a container" grep container "$T/said"

covered /dev/null "$helper" starts 'install fusermount3' as_user
