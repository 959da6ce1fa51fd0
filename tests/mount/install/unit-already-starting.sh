#!/usr/bin/env bash
# suites: once extra
# A unit that lokt mount found starting or queued goes on with its earlier options, however the command ends. A stopped unit stays so.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1
. "$lib_tree/tests/harness/interrupt-lib.sh" || exit 1

guest_make
guest_install
check "a user" chroot "$G" useradd -m ada
install -D /dev/null "$G/var/lib/systemd/linger/ada"
late='sh -c "until [ -e /disk ]; do sleep 0.1; done"'
guest_unit late.service '[Service]' Type=oneshot "ExecStart=$late"
guest_unit loktfs@.service.d/late.conf '[Unit]' After=late.service '[Service]' "ExecStartPre=$late"
guest_unit ../user/lokt-mount-.service.d/late.conf '[Service]' "ExecStartPre=$late"
guest_unit needy.service '[Unit]' {Requires,After}=loktfs@mnt-lokt.service '[Service]' Type=oneshot RemainAfterExit=yes ExecStart=true
: >"$G/disk"
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"

# ctl ARGUMENT…: runs systemctl for the owner of the unit.
ctl() {
	inside sh -c "$as systemctl $manager \"\$@\"" - "$@"
}

# waiting [UNIT…]: starts these units and the mount's, which waits for its disk.
waiting() {
	check "the stop" ctl stop "$unit"
	rm "$G/disk"
	check "the start" ctl --no-block start "$@" "$unit"
}

# cancel SIGNAL…: sends these signals to the command, which must end.
cancel() {
	local signal
	for signal; do
		command_signal "$signal"
		[ "$signal" != INT ] || wait_until 10 grep 'Ctrl-C again' said || fail "no hint: $(<said)"
	done
	command_await && fail "the command succeeds: $(<said)"
}

# comes WHAT: once the disk is there, the unit mounts with its earlier state.
comes() {
	: >"$G/disk"
	wait_until 10 inside sh -c "$as lokt exists --mount $point kept" || fail "no mount after $1: $(<said) $(ctl status "$unit")"
}

# connecting: a daemon has got the rejected options.
connecting() {
	inside pgrep -f 'loktfs .*cluster=dead'
}

stories() {
	local signal dead=state=$point.other,cluster=dead,etcd=127.0.0.1:1
	check "the first mount" inside sh -ec "$as lokt mount --boot $point -o state=$point.state; $as lokt lock --mount $point kept 9h"

	waiting
	command_begin "exec $as lokt mount $point"
	cancel TERM
	comes "a timeout"

	waiting
	command_begin "exec $as lokt mount $point --boot -o state=$point.state"
	cancel INT INT
	comes "two Ctrl-C"

	for signal in HUP KILL; do
		waiting
		command_begin "exec $as lokt mount $point -o $dead"
		: >"$G/disk"
		wait_until 20 connecting || fail "the new options are not tried"
		cancel $signal
		comes "SIG$signal"
	done

	waiting
	command_begin "exec $as lokt mount $point -o state=/proc/none"
	: >"$G/disk"
	command_await && fail "the command succeeds: $(<said)"
	comes "a failure"

	check "the stop" ctl stop "$unit"
	rm "$G/disk"
	command_begin "exec $as lokt mount $point"
	# If a stop kills an earlier ExecStartPre=-, systemd still runs the next one, and would wait for the disk in it.
	wait_until 20 inside pgrep -f '^sh -c until ' || fail "the unit does not wait for its disk"
	cancel TERM
	wait_until 10 eval '! ctl show -p ActiveState "$unit" | grep -q activating' || fail "a stopped unit goes on"
	: >"$G/disk"
}

as='' manager=--system point=/mnt/lokt unit=loktfs@mnt-lokt.service
stories

# ---- the unit is queued behind another, and a service is queued behind it ----
waiting late.service needy.service
command_begin "exec lokt mount -o state=/srv/other"
cancel TERM
comes "a timeout in the queue"
wait_until 10 ctl -q is-active needy.service || fail "the service that needs the mount has lost its start"

# ---- a user's unit ----
uid=$(inside id -u ada)
wait_until 20 inside systemctl -q is-active "user@$uid" || skip "the guest starts no systemd for a user"
as="setpriv --reuid ada --regid ada --clear-groups env -C /home/ada HOME=/home/ada XDG_RUNTIME_DIR=/run/user/$uid"
manager=--user point=/home/ada/m unit=lokt-mount-home-ada-m.service
stories
