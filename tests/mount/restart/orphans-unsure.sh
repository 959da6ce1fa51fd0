#!/usr/bin/env bash
# suites: checked kernel
# After a remount, the daemon searches /proc for the processes that still have holds from the old mount. Checks that it
# ends such a hold only after a complete search, never after one that failed or may have missed a process.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/orphans-lib.sh" || exit 1

need python3
own_pids env
with_library blind

# unsure FAULT NAME REASON: a daemon that starts under this fault of blind.c keeps the hold, and logs the reason.
unsure() {
	again kill eval "echo '$1' >blind"
	expect 'open EAGAIN' "open:rw:$L/$2@try"
	[[ $(grep "\"recover\".*\"name\":\"$2\"" "$M/audit.jsonl" | tail -n 1) = *"$3"* ]] ||
		fail "$1: the log does not say of $2: $3"
}

lokt_start
hold job running

# ---- one process cannot be inspected ----
hidden="process $job may have it, but cannot be inspected"
for fault in {opendir,hang}" /proc/$job/task" "readdir /proc/$job/task/." "opendir /proc/$job/*/fd" "readdir /proc/$job/*/fd/." \
	{readlinkat,statx}" /proc/$job/*/fd/[0-9]*" "open /proc/$job/*/fdinfo/*"; do
	unsure "$fault" running "$hidden"
done

# ---- the search may have missed a process. This holder has ended, but a child of it might have the hold ----
hold other ended
lokt_kill
die KILL "$other"
echo 'opendir /proc' >blind
lokt_start
for fault in 'opendir /proc' {readdir,endless}' /proc/.' {fopen,wrap}' /proc/loadavg' {fopen,forks}' /proc/stat'; do
	unsure "$fault" ended "some processes could not be inspected"
done
if [ -e /proc/sys/kernel/ns_last_pid ]; then
	cat /proc/loadavg >loadavg
	check "the stand-in for lxcfs" mount --bind loadavg /proc/loadavg
	for fault in {fopen,wrap}' /proc/sys/kernel/ns_last_pid'; do
		unsure "$fault" ended "some processes could not be inspected"
	done
	umount -l /proc/loadavg
fi
unsure 'open /proc/1/stat' ended "its holder cannot be seen" # as with hidepid=

# ---- a socket may have the descriptor on its way ----
python3 -c 'import os, signal, socket; os.dup2(socket.socketpair()[0].detach(), 77); signal.pause()' &
wait_until 5 test -e "/proc/$!/fd/77" || fail "no socket"
unsure "open /proc/$!/*/fdinfo/77" ended "process $! may have it"

: >blind
wait_until 5 state_is ended free || fail "the hold stays after a whole search"
kept running "$job"
