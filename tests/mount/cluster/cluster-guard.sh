#!/usr/bin/env bash
# suites: checked long
# On a host that loses its session, lokt guard ends the whole job before another host gets the lock.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

etcd_start 1
host_start b
host_start a session_ttl=5s

guard broken --kill-after 1h -- ./deaf broken
guard subshell -- sh -c '(./work subshell &); sleep 100'
guard patient --on-lost term --kill-after 1h -- ./deaf patient
guard left --ttl 3s -- sh -c './wrap ./work left &'
guard ended -- ./wrap ./work ended
returns left 0
kill -TERM "${guards[ended]}"
returns ended 143

# A break hands the lock on within a second anyway, so the job keeps its time to clean up.
code 0 unlock broken --force
says broken "was sent SIGTERM"
outlasts left
lokt_die
outlasts left
check "the time of --kill-after is not cut short" runs broken
finish broken

kill -STOP "$D"
on b
contenders=()
for name in subshell patient left ended; do
	next $name &
	contenders+=($!)
done
finished "${contenders[@]}"
kill -CONT "$D"
returns patient 137
says patient "not confirmed in time"
