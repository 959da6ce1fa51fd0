#!/usr/bin/env bash
# suites: once extra
# The guide's two services on a booted system: systemd sees their start, their watchdog, a crash and a stop, and the lock is held.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1

need etcd /usr/bin/python3
guest_make
guest_install

# It treats WATCHDOG_PID as sd_watchdog_enabled(3) does.
install -D /dev/stdin "$G/srv/indexer" <<'END'
#!/usr/bin/python3 -IS
import os, socket, time
if "NOTIFY_SOCKET" not in os.environ and os.fork():
    os._exit(0)
def notify(text):
    if path := os.getenv("NOTIFY_SOCKET"):
        socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(text, path)
notify(b"READY=1")
while not time.sleep(0.1):
    if int(os.getenv("WATCHDOG_PID", os.getpid())) == os.getpid():
        notify(b"WATCHDOG=1")
END
cp "$G/srv/indexer" "$G/srv/scheduler"
one=$("$MANUAL" block README /srv/indexer) && many=$("$MANUAL" block README SuccessExitStatus) || fail "the guide lacks a service"
watchdog=$("$MANUAL" block "$lib_tree/examples/leader.md" WATCHDOG_USEC | sed s/=30000000/=3600000000/) ||
	fail "leader.md lacks the watchdog"
guest_unit index.service "$one" WatchdogSec=1h
guest_unit forking.service "${one/=notify/=forking}"
guest_unit a.service "$many" "$watchdog" RestartSec=0 Environment=LOKT_MOUNT=/mnt/a
guest_unit b.service "$many" "$watchdog" RestartSec=0 Environment=LOKT_MOUNT=/mnt/b
guest_unit etcd.service '[Service]' Type=notify 'ExecStart=etcd --data-dir /run/etcd'
guest_unit loktfs@mnt-a.service.d/x.conf '[Service]' 'Environment="OPTIONS=-o cluster=c,etcd=http://127.0.0.1:2379,session_ttl=10s,host=a"'
guest_unit loktfs@mnt-b.service.d/x.conf '[Service]' 'Environment="OPTIONS=-o cluster=c,etcd=http://127.0.0.1:2379,session_ttl=10s,host=b"'
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"

# has UNIT PROPERTY VALUE
has() {
	[ "$(inside systemctl show -P "$2" "$1")" = "$3" ]
}

# runs UNIT RESTARTS: it has started after so many restarts.
runs() {
	wait_until 20 eval "has $1 NRestarts $2 && has $1 SubState running" || fail "$1 does not run: $(inside systemctl status "$1")"
}

feeds_watchdog() {
	local before
	before=$(inside systemctl show -P WatchdogTimestampMonotonic "$1")
	wait_until 10 eval "! has $1 WatchdogTimestampMonotonic $before" || fail "$1 does not feed its watchdog"
}

stops_cleanly() {
	check "$1 stops" inside systemctl stop "$1"
	check "the stop of $1 is a failure" has "$1" ActiveState inactive
}

check "the mount" inside systemctl start loktfs@mnt-lokt
for unit in index forking; do
	check "$unit starts" inside systemctl start $unit
	[ $unit = forking ] || feeds_watchdog $unit
	check "$unit holds the lock" inside lokt exists index
	check "a crash" inside systemctl kill --kill-who=main -s KILL $unit
	runs $unit 1
	check "$unit holds the lock again" inside lokt exists index
	stops_cleanly $unit
	check "the lock is free" inside lokt guard index --timeout 1m -- true
done

check "the cluster" inside systemctl start etcd loktfs@mnt-a loktfs@mnt-b
check "enable" inside systemctl enable a b
check "a starts" inside systemctl start a
wait_until 20 has a WatchdogUSec 1h || fail "the leader has no watchdog"
feeds_watchdog a
check "the start of a standby returns" inside timeout 20 systemctl start b
check "its restart returns" inside timeout 20 systemctl restart b
wait_until 20 inside grep -q '"waiters":\[{' /mnt/b/status/scheduler.json || fail "b does not stand by"
check "the standby has a watchdog" has b WatchdogUSec 0
same "the schedulers that run" 1 "$(inside pgrep -cx scheduler)"
stops_cleanly a
wait_until 20 has b WatchdogUSec 1h || fail "b does not take over"
check "b holds the lock" inside lokt exists --mount /mnt/a scheduler
inside systemctl reset-failed b
check "a break" inside lokt unlock --mount /mnt/a --force scheduler
runs b 1

inside lokt guard --mount /mnt/b scheduler -F --timeout 1m -- true 2>"$T/said"
same "the exit code of --no-fork on a cluster" 1 $?
told "cannot use --no-fork on a cluster"
