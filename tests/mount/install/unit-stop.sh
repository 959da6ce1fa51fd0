#!/usr/bin/env bash
# suites: once extra
# Checks on a booted system that when Lokt's systemd unit stops, it unmounts its own mount and no other, whether or not
# the daemon is still alive.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1

guest_make
install -m 755 "$LOKTFS" "$G/usr/sbin/loktfs"
sed 's,@sbindir@,/usr/sbin,; /^Wants=/d; s/^RestartSec=.*/RestartSec=1h/' "$lib_tree/tools/packaging/share/loktfs@.service.in" \
	>"$G/etc/systemd/system/loktfs@.service"
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"
unit=loktfs@mnt-lokt

mounts() {
	inside grep -c ' fuse.loktfs ' /proc/mounts
}

# start: starts the unit, and sets $server and $supervisor.
start() {
	check "the unit starts" inside systemctl start $unit
	inside cat /mnt/lokt/status.json >status.json
	server=$(jq .daemon.pid status.json) supervisor=$(jq .daemon.supervisor_pid status.json)
}

# ended: the unit waits for its restart.
ended() {
	[ "$(inside systemctl show -P SubState $unit)" = auto-restart ]
}

start
check "a stop" inside systemctl stop $unit
same "mounts after a stop" 0 "$(mounts)"

start
inside sh -c "kill -STOP $server $supervisor && kill -KILL $server $supervisor"
wait_until 10 ended || fail "the unit outlives its processes"
check "a stop" inside systemctl stop $unit
same "mounts after a crash" 0 "$(mounts)"

start
inside sh -c "kill -STOP $supervisor"
check "umount" inside umount /mnt/lokt
check "a mount by hand" inside loktfs -o state=/var/lib/other /mnt/lokt
inside sh -c "kill -CONT $supervisor"
wait_until 10 ended || fail "the unit outlives its mount"
same "mounts after the unit's late end" 1 "$(mounts)"
