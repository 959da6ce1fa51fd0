# shellcheck shell=sh
# Runs when lokt-cron-jobs.service is stopped at a shutdown. The network and the remote file systems stay until it returns.
#
# It first ends cron's jobs. They get SIGTERM, and SIGKILL if they still run a minute later. Jobs in services, timers and login
# sessions get their signals from systemd, so the script then only waits for their locks.

# A plain `systemctl stop` or `restart` of the unit must leave the jobs alone.
[ "$(systemctl is-system-running)" = stopping ] || exit 0

mount=${LOKT_MOUNT:-/mnt/lokt}

# systemd reports a unit's control group for as long as that has a process, even after the unit has stopped.
groups=$(systemctl show -p ControlGroup --value cron.service crond.service cronie.service | grep . | sort -u)

# members: prints the processes in those control groups. /proc is the same for both versions of cgroups, unlike /sys/fs/cgroup.
members() {
	for group in $groups; do
		grep -ls ":$group\$" /proc/[0-9]*/cgroup | cut -d / -f 3
	done
}

# jobs_kill: sends SIGKILL to all of them but Lokt's own, which have yet to report that and to release the locks.
jobs_kill() {
	for pid in $(members); do
		case $(readlink "/proc/$pid/exe") in
		*/lokt | */lokt[.\ ]*) ;; # the path has a suffix after an upgrade
		*) kill -KILL "$pid" 2>/dev/null ;;
		esac
	done
}

# cron_jobs_end: returns once each guard has reported its job's exit code and released its lock, or has had 30 seconds for that.
cron_jobs_end() {
	# `systemctl kill` would search until it finds no new process, and so would also kill the commands with which a job cleans up.
	# A process that starts between this listing and the signal gets only the SIGKILL.
	# shellcheck disable=SC2046 # process ids
	kill -TERM $(members) 2>/dev/null
	deadline=$(($(date +%s) + 60))
	while [ -n "$(members)" ] && [ "$(date +%s)" -lt $((deadline + 30)) ]; do
		[ "$(date +%s)" -lt $deadline ] || jobs_kill
		sleep 0.2
	done
}

# holders FILE: counts this host's holders in a status, by the member pid_status, which is "unknown" for those of other hosts.
# It reads a copy, because a reader of a mount that hangs may outlive its SIGKILL, and would keep a pipe open.
holders() {
	timeout -s KILL 5 cat "$mount/$1" >"$copy" 2>/dev/null
	grep -oE '"pid_status":"(alive|dead)"' "$copy" | wc -l
}

# holding: succeeds if this host holds a lock other than its turn in a rolling reboot, which has to outlast the shutdown.
holding() {
	all=$(holders status.json)
	[ "$all" -gt 0 ] && [ "$all" -gt "$(holders status/reboot.json)" ]
}

# others_stop: succeeds if systemd is stopping another unit, apart from a mount, which waits in the same way.
others_stop() {
	systemctl list-jobs --full | grep -vE ' (lokt-cron-jobs|loktfs@)' | grep -q ' running'
}

# If systemd has stopped nothing else for a second, nobody is going to end the holders that are left, or only after this unit.
holders_await() {
	idle=0
	while [ $((idle += 1)) -le 5 ] && holding; do
		if others_stop; then idle=0; fi
		sleep 0.2
	done
}

cron_jobs_end
copy=$(mktemp -p /run) || exit
holders_await
rm "$copy"
