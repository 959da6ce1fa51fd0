# shellcheck shell=sh
# Ends cron's jobs at a shutdown, for lokt-cron-jobs.service. They get SIGTERM, and SIGKILL if they still run a minute later. It
# returns when cron's control group is empty, which means that each guard has reported its job's exit code and released its lock.
#
# If cron runs its jobs in login sessions, through pam_systemd, they are not in its control group. systemd then stops them itself.

# A plain `systemctl stop` or `restart` of the unit must leave the jobs alone.
[ "$(systemctl is-system-running)" = stopping ] || exit 0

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

# `systemctl kill` would search until it finds no new process, and so would also kill the commands with which a job cleans up.
# A process that starts between this listing and the signal gets only the SIGKILL.
# shellcheck disable=SC2046 # process ids
kill -TERM $(members) 2>/dev/null
deadline=$(($(date +%s) + 60))
while [ -n "$(members)" ]; do
	[ "$(date +%s)" -lt $deadline ] || jobs_kill
	sleep 0.2
done
