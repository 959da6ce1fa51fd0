#!/usr/bin/env bash
# suites: once extra
# After a power cut, the lease of a dead `guard --grace` job stays, but every view says that its run is lost. A restart of only the
# daemon, and another machine with the same name, raise no such alarm.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
need script
own_mounts

# boot: the next daemon starts in a new boot.
boot() {
	boots=$((boots + 1))
	cat /proc/sys/kernel/random/uuid >"boot.$boots"
	mount --bind "boot.$boots" /proc/sys/kernel/random/boot_id || skip "no other boot id can be shown here"
}

# family PID: prints the process and its descendants.
family() {
	local child
	echo "$1"
	for child in $(pgrep -P "$1"); do family "$child"; done
}

# sessions_ended COUNT: b has seen so many sessions end.
sessions_ended() {
	on b
	catch_up b
	[ "$(count '.event == "gone"')" = "$1" ]
}

# calm WHAT: b shows the job as running, and in no trouble.
calm() {
	on b
	catch_up b
	same "$1: the holder" null "$(status nightly .holder.rebooted)"
	code 0 jobs --trouble
	code 0 jobs nightly
	told running
	code 0 status
	refute "$1: status shows a lost run" grep lost said
}

boots=0
etcd_start 1
boot && host_start b
boot && host_start a session_ttl=5s
code 3 guard nightly --overdue-after 26h -- sh -c 'exit 3'
code 0 jobs --ack nightly
code 0 lock plain 1h
"$LOKT" guard nightly --grace 30m --overdue-after 26h -- sh -c ': >began; exec sleep 600' 2>/dev/null &
guard=$!
disown
wait_until 20 test -e began || fail "the job does not begin"

host_crash a
host_start a session_ttl=5s
check "the first session ends" wait_until 60 sessions_ended 1
calm "after a restart of the daemon"

# The power cut. The renewer has left the job's family, so it is found by its environment.
mapfile -t victims < <(family $guard; pgrep -x renewer | xargs -I PID grep -lsz "^LOKT_MOUNT=$T/a\$" /proc/PID/environ | cut -d / -f 3)
kill -STOP "${victims[@]}"
host_crash a
kill -KILL "${victims[@]}"
check "the second session ends" wait_until 60 sessions_ended 2
calm "while the host is down"

boot && on twin && mkdir "$M" && lokt_start "cluster=test,host=a,$ETCD_OPTIONS"
check "the other machine serves" wait_until 15 serving twin
catch_up twin
calm "beside another machine of that name"
at twin
lokt_stop

boot && host_start a session_ttl=5s
for host in a b; do
	on $host
	check "$host: the holder" wait_until 20 eval '[ "$(status nightly .holder.rebooted)" = true ]'
	same "$host: an ordinary lease" null "$(status plain .holder.rebooted)"
	code 2 jobs --trouble
	check "$host: the row" grep -E '^nightly +lost .*lock stays 3[0-9]m more; a has rebooted' said
	code 0 jobs --json nightly
	same "$host: the JSON" '[true,"failed",null]' "$(jq -c '.jobs[0] | [.trouble, .state, .watch.acked]' said)"
	check "$host: the metric" grep '^lokt_job_trouble{name="nightly".* 1$' "$M/metrics"
	code 2 last nightly
	told "@a: lost"
	code 0 status
	check "$host: the status table" grep '^nightly is held by .*so the run is lost' said
	code 0 jobs --html
	told '<title>2 failed'
done
code 2 guard nightly --try -- true
told "its host has rebooted"
code 0 status nightly
told "its host has rebooted"
"$LOKT" doctor >said
same "how often doctor says it" 1 "$(grep -o 'the run is lost' said | wc -l)"
code 0 top
check "the row of top" grep -E '^nightly +lost ' said
script -qec "$LOKT status" /dev/null </dev/null >said
check "the status table on a terminal" grep -aE 'nightly.*  .*lost.*  ' said

on a
token=$(status nightly .holder.token)
"$LOKT" why nightly >said
told "the run is lost"
told "copy of a machine"
told "lokt unlock nightly --force --token $token"
refute "why names a process, or --ack" grep -E 'held .*pid|--ack|success ends' said
code 0 jobs --ack nightly
told "is still in trouble"
advice=$(sed -n 's/.*repeat --ack: lokt //p' said)
code 2 jobs --trouble

lokt_started
code 0 unmount "$M"
on b
# shellcheck disable=SC2086 # words
code 0 $advice
code 2 jobs --trouble
code 0 jobs --ack nightly
code 0 jobs --trouble
at b && lokt_stop
