#!/usr/bin/env bash
# suites: checked long
# After an outage of etcd, guard, jobs and why name it and say how a job can outlast the next one. While it lasts, no command
# blames a hidden process for a hold whose release is not committed.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

outage='the usual cause is an outage of etcd, the network or the daemon'

etcd_start 1 --unsafe-no-fsync
host_start b session_ttl=1m
host_start a session_ttl=5s

guard plain --overdue-after 1d -- ./work plain
guard unwatched -- ./work unwatched
guard leaseless --under-lease --owner nobody -- ./work leaseless
guard timed --ttl 1h -- ./work timed
# A guard whose job has already ended reports no loss, so the outer job waits until both guards have spoken.
: >linger
guard outer --on-lost warn -- sh -c '"$@"; while [ -e linger ]; do sleep 0.1; done' sh "$LOKT" guard outer --reenter -- ./work outer
guard broken -- ./work broken
code 0 unlock broken --force
returns broken 137
refute "a break is called an outage" grep outage broken.err

# With its guard and its warden stopped, this job learns of the outage from the daemon, and not from its own timer.
guard late -- ./work late
sleepers=("${guards[late]}" "$(ps -o ppid= -p "$(<late.pid)" | tr -d ' ')")
trap 'kill -CONT "$D" "${sleepers[@]}" 2>/dev/null; lib_jobs_end' EXIT
kill -STOP "${sleepers[@]}"

# ---- during the outage ----
# A guard's own timer and the daemon give the session up at the same moment, and the guard's words depend on which is first.
# So the daemon is stopped until the other guards have learned of the outage from their timers.
kill -STOP "$D"
etcd_pause 0
# The daemon's deadline may be later than the guards know, so wait for a whole session_ttl.
# Otherwise the daemon could still send their releases to etcd.
sleep 5
for name in plain unwatched leaseless timed; do
	wait_until 20 grep -q "the hold is lost" $name.err || fail "the guard of $name notices no outage: $(<$name.err)"
done
wait_until 20 eval '[ "$(grep -c "the hold is lost" outer.err)" = 2 ]' || fail "a nested guard notices no outage: $(<outer.err)"
rm linger
kill -CONT "$D"
returns plain 137
says plain "(this host's session was not confirmed in time); its command was killed; $outage"
says plain "add --grace 5m"
says leaseless "$outage"
refute "guard advises a flag that --under-lease refuses" grep -e --grace leaseless.err
says timed "replace --ttl with --grace 5m"
wait "${guards[outer]}"
same "the guards that name the outage" 2 "$(grep -c "$outage" outer.err)"
same "the guards that could take --grace" 1 "$(grep -c -e --grace outer.err)"

wait_until 20 eval '[ "$(jq -r .cluster.state a/status.json)" = joining ]' || fail "a keeps its session"
code 1 guard plain --timeout 2s -- true
told "plain is held by"
told "this host is not serving"
refute "guard blames a hidden process" grep inherited "$T/said"
doctor_says "this host is not serving" || fail "doctor does not name the cause: $(<"$T/said")"
refute "doctor blames a hidden process" grep inherited "$T/said"

kill -CONT "${sleepers[@]}"
says late "its command was killed; $outage"
says late "add --grace 5m"

# ---- afterwards ----
etcd_resume 0
wait_until 60 serving a || fail "a does not come back"
on b
for name in plain unwatched; do
	code 0 wait $name --timeout 1m
	code 0 why $name
	told "its host a crashed, was cut off from etcd, or restarted Lokt"
	told "guard --grace 5m outlasts an outage or a restart of Lokt; the mount option session_ttl says how long an outage may last"
done
code 0 jobs
told "its host was lost or cut off"

# The cause is still named once somebody else has taken over.
for name in plain unwatched; do
	code 0 lock $name 1h
	code 2 why $name
	told "its host a crashed"
done
code 0 unlock plain
code 0 guard plain --overdue-after 1d -- true
code 0 why plain
refute "why names the outage after a success" grep "cut off" "$T/said"
