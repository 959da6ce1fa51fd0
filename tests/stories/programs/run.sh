#!/usr/bin/env bash
# Checks that third-party programs can lock files in run/. Each program in table.sh gets the same test, on its own mount.
#
#	run.sh [NAME…]
here=$(cd "$(dirname "$0")" && pwd)
. "$here/../../harness/lib.sh" || exit 1
. "$here/lib.sh"
need flock lockfile dotlockfile procmail rsnapshot rsync logrotate git apt-get python3 node ruby perl php javac \
	zsh dash busybox ksh fish

# shown JOB: the status names the job as the holder, or as the creator of the lock file.
shown() {
	local member=.file.pid named
	on_disk && return
	case $kind in
	flock | fcntl)
		shows .holder.kind "$kind"
		member=.holder.pid
		;;
	*)
		shows .file.type "$kind"
		[ "$(status "$(lock_name)" .file.for_pid)" = null ] || member=.file.for_pid
		;;
	esac
	named=$(status "$(lock_name)" $member)
	[[ $'\n'$(family "${pid[$1]}")$'\n' = *$'\n'"$named"$'\n'* ]] ||
		job_fail "$1" "(${pid[$1]}) is not in the status: $(<"$M/status/$(lock_name).json")"
}

# times_out: a job with a time limit is refused in the program's usual way.
times_out() {
	LIMIT=1 start limited "${command[@]}"
	gives_up limited "${refusal//HOLDER/${pid[holder]}}"
}

waiter_waits() {
	case $waiting in
	queues) queues waiter ;;
	polls) sleeps waiter ;;
	esac
}

# clear_stale: does what the program needs after the crash of a holder.
clear_stale() {
	[ "$stale" != freed ] || return 0
	times_out
	waiter_waits
	case $stale in
	ages) touch -c -d '1 hour ago' "$LOCK" ;;
	stays) rm -d "$LOCK" ;;
	esac || fail "$name: no stale lock file"
}

story() {
	start holder "${command[@]}"
	enters holder
	if [ "$waiting" = never ]; then
		interrupt holder
	else
		start waiter "${command[@]}"
		waiter_waits
		interrupt waiter
		waiter_waits
	fi

	kill_server
	times_out
	waiter_waits
	shown holder

	crash holder
	clear_stale
	[ "$waiting" != never ] || start waiter "${command[@]}"
	enters waiter
	shown waiter

	kill_server
	leaves waiter "${exit_code:-0}"
	case $kind in
	flock | fcntl) is_free ;;
	*) [ ! -e "$LOCK" ] && [ ! -L "$LOCK" ] || fail "$name: the lock file is left" ;;
	esac
}

# program NAME KIND WAITING STALE REFUSAL COMMAND…: a row. Four run at a time, since many sleep between their tries.
program() {
	local name=$1 kind=$2 waiting=$3 stale=$4 refusal=$5 command=("${@:6}")
	local -x LOCK=$T/$name/m/run/$name.lock
	[ -z "$wanted" ] || [[ " $wanted " = *" $name "* ]] || return 0
	((${#started[@]} < 4)) || wait -n
	started+=("$name")
	(
		M=$T/$name/m S=$S/$name
		mkdir -p "$M" "$S" && cd "$T/$name" || exit 1
		mount_run
		! declare -F "prepare_$name" >/dev/null || "prepare_$name" || fail "cannot prepare $name"
		story
		on_disk || lokt_stop
		echo "ok $name" | tee passed
	) &
}

backend_prepare
export LIMIT=
wanted=$* started=()
. "$here/table.sh"
wait
[ ${#started[@]} -gt 0 ] || [ $# -gt 0 ] || fail "table.sh has no rows"
for name in "${started[@]}" "$@"; do
	[ -d "$T/$name" ] || fail "cannot test '$name': no such row; see table.sh"
	[ -e "$T/$name/passed" ] || fail "$name did not pass"
done
