#!/usr/bin/env bash
# suites: once extra
# Ctrl-C in lokt mount -o leaves a unit as it was: in a pipeline, while systemd stalls, and for a user's own unit.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1
. "$lib_tree/tests/harness/interrupt-lib.sh" || exit 1

guest_make
guest_install
check "a user" chroot "$G" useradd -m ada
install -D /dev/null "$G/var/lib/systemd/linger/ada"
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"
unit=loktfs@mnt-lokt.service
drop_in=$G/etc/systemd/system/$unit.d/lokt-mount.conf
ada='setpriv --reuid ada --regid ada --clear-groups env -C /home/ada HOME=/home/ada'

# restored: the command has ended, and the unit has its earlier options.
restored() {
	command_await
	check "the unit's options" cmp before "$drop_in"
}

LOKT=inside code 0 lokt mount --boot -o state=/srv/good
cp "$drop_in" before
check "the stop" inside systemctl stop $unit
printf '[Service]\nExecStartPre=sleep 1000\n' >"${drop_in%/*}/slow.conf"

# ---- Ctrl-C also ends the reader of the messages ----
command_begin 'lokt mount -o state=/srv/bad 2>&1 | cat'
wait_until 20 inside pgrep -fx 'sleep 1000' || fail "the unit does not start"
inside bash -c "kill -INT $(inside pgrep -g "$group" -x cat)" # first, so that the reader has surely gone
command_signal INT
restored
wait_until 20 eval '! inside pgrep -fx "sleep 1000"' || fail "the unit still starts"

# ---- the second Ctrl-C does not wait for systemd ----
command_begin 'exec lokt mount -o state=/srv/bad'
command_signal INT
wait_until 10 grep 'Ctrl-C again' said || fail "no hint: $(<said)"
wait_until 20 inside pgrep -f '^systemctl .* start ' || fail "it does not wait again"
kill -STOP "$guest_init"
command_signal INT
restored
kill -CONT "$guest_init"

# ---- a user's failed start stays a failure ----
wait_until 20 inside systemctl -q is-active "user@$(inside id -u ada)" || skip "the guest starts no systemd for a user"
LOKT=inside code 0 sh -ec "$ada sh -ec 'lokt mount --boot ~/m; lokt lock --mount ~/m kept; fusermount3 -u ~/m'"
command_begin "exec $ada lokt mount /home/ada/m -o state=/home/ada/new,cluster=c,etcd=127.0.0.1:1"
command_signal INT
! command_await || fail "the command succeeds: $(<said)"
LOKT=inside code 0 sh -ec "$ada sh -ec 'lokt mount ~/m; lokt exists --mount ~/m kept; lokt unmount ~/m'"
