#!/usr/bin/env bash
# suites: checked
# Without systemd, lokt mount returns to the state directory that served last.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1
need chattr

# returns: a bare lokt mount has the lease, and does not warn.
returns() {
	code 0 mount "$point"
	refute "a warning: $(<said)" grep served said
	code 0 exists --mount "$point" deploy
	code 0 unmount "$point"
}

# leased OPTION…: mounts, takes the lease, and unmounts.
leased() {
	code 0 mount "$point" "$@"
	code 0 lock --mount "$point" deploy 9h
	code 0 unmount "$point"
}

# token_read: mounts, sets `token` to that of a new hold, and unmounts.
token_read() {
	code 0 mount "$point"
	cp said mounted
	token=$(jq .token <"$point/locks/t")
	code 0 unmount --force "$point"
}

# ---- a copy, also below a mount point that forgets its notes ----
point=/mnt/copy
leased
cp -r /var/lib/lokt/mnt-copy{,.bak}
rm /var/lib/lokt/mnt-copy.bak/log.*
returns
cp -r /var/lib/lokt/mnt-copy{.bak,.new}
rm $point/* && rmdir $point || fail "cannot remove the mount point"
returns

# ---- a failed start does not make its directory the latest ----
point=/mnt/failed
code 0 mount $point -o "state=$T/earlier"
code 0 unmount $point
leased -o "state=$T/later"
before=$(stat -c %y earlier/lock)
code 1 mount $point -o "state=$T/earlier,cluster=c,etcd=127.0.0.1:1"
same "the time of its lock file" "$before" "$(stat -c %y earlier/lock)"
returns

# ---- Ctrl-C ends a start that waits for etcd ----
python3 -Sc 'import socket, time; s = socket.create_server(("127.0.0.1", 0)); print(s.getsockname()[1], flush=True); time.sleep(999)' >port &
wait_until 5 test -s port || fail "no silent server"
set -m
env --default-signal=INT "$LOKT" mount $point -o "state=$T/cancelled,cluster=c,etcd=127.0.0.1:$(<port)" 2>said &
set +m
wait_until 10 findmnt -t fuse.loktfs || fail "the start does not begin: $(<said)"
kill -INT -- -$!
wait_until 10 test ! -e cancelled || fail "the start leaves its state directory"
refute "the daemon has waited for etcd's answer" grep etcd said
returns

# ---- an immutable mount point ----
point=/mnt/protected
mkdir $point
chattr +i $point 2>/dev/null && python3 -c 'import os; os.setxattr("/mnt", "user.test", b"")' 2>/dev/null || exit 0
token_read
cp -a /var/lib/lokt backup
token_read
before=$token
rm -r /var/lib/lokt && cp -a backup /var/lib/lokt
token_read
check "the warning of a restored backup" grep 'was served before' mounted
((token > before)) || fail "the token $token repeats"
token_read
refute "the loss is reported twice" grep served mounted
rm -r /var/lib/lokt
at_home 1 lokt mount $point
told "only root can mount"
