#!/usr/bin/env bash
# suites: checked first
# Checks what loktfs tells an ordinary user about processes that are in the way of a mount. That user may not inspect the
# processes of other users.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

own_mounts # or the namespaces of other tests would have a copy of our mount
others_mount

# begin EXIT-CODE WORDS: the user's loktfs says so
begin() {
	said=$(as_user "$T/bin/loktfs" -o "state=$T/home/s" "$M" 2>&1 </dev/null)
	same "the exit code, after: $said" "$1" $?
	[[ $said = *"$2"* ]] || fail "it says: $said
    not: $2"
	[ "$1" != 0 ] || as_user cat "$M/status.json" | jq -r '.daemon | .pid, .supervisor_pid' >>"$T/daemons"
}

mkdir "$T/roots"
M=$T/roots begin 1 "mount as root, or for a private mount use a local directory that you own"
grep -qsx user_allow_other /etc/fuse.conf ||
	check "the advice for allow_other" grep -F /etc/fuse.conf <(as_user "$T/bin/loktfs" -o "state=$T/home/s,allow_other" "$M" 2>&1)

sleep 1000 9>"$M/early" & # root's: its files are not to be seen
theirs=$!
wait_until 5 test -e "$M/early" || fail "the early job does not begin"
begin 0 "$M was not empty: the mount hides early; start jobs that use locks only after mounting"
as_user cat "$M/status.json" >"$T/status"

as_user bash -c 'exec 9>"$1"; echo $$ >"$2"; exec sleep 1000' bash "$L/x" "$T/home/held" &
wait_until 5 test -s "$T/home/held" || fail "x is not granted"
mine=$(<"$T/home/held")
as_user fusermount3 -uz "$M" || fail "it cannot be unmounted"
begin 1 "cannot mount at $M: the previous mount is still in use by pid $mine ("
grep -qx "${said##*: kill }" "$T/daemons" || fail "it does not say how to stop it: $said"
kill -KILL "$mine"
wait_until 10 lib_dead "$(jq .daemon.pid "$T/status")" || fail "the daemon outlives its mount"

# A mount in another namespace is seen by everybody.
begin 0 ""
unshare -m --propagation private sleep 1000 &
container=$!
wait_until 5 grep -qx sleep "/proc/$container/comm" || fail "no container"
as_user fusermount3 -u "$M" || fail "it cannot be unmounted"
begin 1 "still in use by pid $container (sleep); end them"
die KILL $container
die KILL $theirs
