#!/usr/bin/env bash
# suites: once extra
# lokt in a service with systemd's strictest usual settings. A forbidden system call kills the process that makes it.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1

guest_make
guest_install
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"
check "the mount" inside systemctl start loktfs@mnt-lokt

settings=(SystemCallFilter=@system-service 'SystemCallFilter=~@privileged @resources' SystemCallArchitectures=native
	CapabilityBoundingSet= NoNewPrivileges=yes LockPersonality=yes MemoryDenyWriteExecute=yes RestrictAddressFamilies=AF_UNIX
	RestrictNamespaces=yes RestrictRealtime=yes RestrictSUIDSGID=yes ProtectSystem=strict ProtectHome=yes ProtectProc=invisible
	ProcSubset=pid ProtectClock=yes ProtectHostname=yes ProtectKernelTunables=yes ProtectKernelModules=yes
	ProtectKernelLogs=yes ProtectControlGroups=yes PrivateTmp=yes PrivateDevices=yes UMask=0077)

# hardened CODE SCRIPT [SETTING…]: the script exits with this code in such a service of $user.
hardened() {
	local all=("${settings[@]}" "User=$user" "${@:3}") code
	inside systemd-run --quiet --wait --pipe --collect "${all[@]/#/--property=}" sh -ec "$2" </dev/null >said 2>&1
	code=$?
	same "the exit code of '$2' for $user, which says: $(<said)" "$1" $code
}

user=root
hardened 159 'chroot / true; exit' # 128 + SIGSYS: the filter is in force

for user in root nobody; do
	hardened 7 "lokt guard $user --overdue-after 1h --max-time 1h -- sh -c 'exit 7'"
	hardened 2 "lokt jobs --trouble $user"
	hardened 0 "lokt jobs && lokt jobs --html && lokt why $user && lokt status"
	hardened 0 "export HOME=/run/kept; lokt guard $user --overdue-after 1h -- sh -c 'echo broken; exit 7' >~/log 2>&1 || lokt why $user" RuntimeDirectory=kept
	told "| broken"
	hardened 0 "lokt lock $user 1m && lokt renew $user && lokt unlock $user" ReadWritePaths=/mnt/lokt
	hardened 0 'lokt doctor'
	told "may not ask whether the clock"
done

# ---- the daemon hangs after the command has left its work in the background ----
user=nobody server=$(inside cat /mnt/lokt/status.json | jq .daemon.pid)
hardened 0 'cd /run/lost; lokt guard lost --ttl 4s -- sh -c "sleep 1000 >/dev/null 2>&1 &"; touch left
	until [ -e seen ]; do sleep 0.1; done' RuntimeDirectory=lost &
service=$!
wait_until 10 inside sh -c 'test -e /run/lost/left && pgrep -fx "sleep 1000"' || fail "the job does not start: $(<said)"
inside sh -c "kill -STOP $server"
wait_until 10 inside sh -c '! pgrep -fx "sleep 1000"' || fail "the work outlives its hold"
inside sh -c "kill -CONT $server; touch /run/lost/seen"
wait $service
