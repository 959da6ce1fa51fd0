#!/usr/bin/env bash
# suites: once
# The script of the rolling reboots on a real cluster and on a single host, with stand-ins for systemd and for its pauses.
# install/cluster-month.sh runs it under systemd.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

need setsid
script=$lib_tree/examples/reboots/lokt-reboot owner=$(uname -n)
mkdir bin && ln -s "$LOKT" bin/lokt
printf '#!/bin/sh\necho >>"%s/pauses"; exec %s 0.1\n' "$T" "$(command -v sleep)" | install /dev/stdin bin/sleep
printf '#!/bin/sh\nexit 1\n' | install /dev/stdin bin/busctl
install /dev/stdin bin/systemctl <<END
#!/bin/sh
case \$* in
*reboot) if [ -e "$T/refusing" ]; then echo inhibited; exit 1; else : >"$T/rebooted"; fi ;;
is-system-running) echo running ;;
esac
END

# start MODE [SETTING…]: starts the script in a process group of its own, as systemd's unit would. Sets unit to its pid.
start() {
	rm -f rebooted
	: >unit.log
	setsid env PATH="$T/bin:$PATH" "${@:2}" "$script" "$1" >unit.log 2>&1 &
	unit=$!
}

# says TEXT: the script logs this.
says() {
	wait_until 60 grep -q "$1" unit.log || fail "the script does not say '$1', but: $(<unit.log)"
}

# persists WHAT: the script goes through its loop three more times, and does not reboot.
persists() {
	: >pauses
	check "$1: it keeps waiting" wait_until 60 eval '(($(wc -l <pauses) >= 3))'
	refute "$1: it reboots" test -e rebooted
}

# cancel: a stop ends the script with success, and nothing reboots.
cancel() {
	kill -TERM -- "-$unit"
	finished "$unit"
	refute "a cancel reboots" test -e rebooted
}

# reboots: the script reboots and keeps the turn, and gives it back afterwards.
reboots() {
	finished "$unit"
	check "it has rebooted" test -e rebooted
	same "the turn" "$owner" "$(status reboot .holder.owner)"
	same "the watch" 7200000 "$(jq '.jobs[0].watch.overdue_ms' "$M/jobs/reboot")"
	start release HEALTHY=true
	finished "$unit"
	turn_is_over
}

turn_is_over() {
	code 3 exists reboot
	same "the watches" 0 "$(jq '[.jobs[].watch | values] | length' "$M/jobs.json")"
}

# ---- a single host ----
export LOKT_MOUNT=$M
lokt_start
hold job backup
hold leader scheduler
code 0 lock staging 1h
start request IGNORE='other scheduler'
says "waiting for backup, held by .* (pid $job)"
persists "under a job"
refute "it waits for a leader or a lease" grep -E 'scheduler|staging' unit.log
cancel
turn_is_over

: >refusing
start request PATIENCE=0
says "refuses to reboot: inhibited"
persists "while systemd refuses"
rm refusing
reboots

start request PATIENCE=1h
wait "$unit"
same "the exit code for a bad setting" 64 $?
turn_is_over

start request
says "waiting for backup"
code 0 unlock reboot --force
code 0 lock reboot 30d --owner web2
let_go "$job" "$leader"
wait "$unit"
same "the exit code without the turn" 1 $?
refute "it reboots without the turn" test -e rebooted

# The next turn does not inherit the watch of one that was ended by hand.
code 0 lock reboot 30d --owner web2 --reenter --overdue-after 1s
check "that watch is overdue" wait_until 20 eval '! "$LOKT" jobs --trouble >/dev/null'
code 0 unlock reboot --force
start request
wait "$unit"
code 0 jobs --trouble
lokt_stop

# ---- a cluster ----
etcd_start 3 --unsafe-no-fsync
host_start b session_ttl=1m
hold elsewhere report
host_start a session_ttl=1m
code 0 lock reboot 30d --owner web2
start request
check "it waits for the turn" wait_until 20 eval '[ "$(status reboot ".waiters | length")" = 1 ]'
cancel
same "the turn after that" web2 "$(status reboot .holder.owner)"

start release HEALTHY=true
persists "a boot in another host's turn"
code 0 unlock reboot --owner web2
finished "$unit"

"$LOKT" guard nightly --grace 30m -- sh -c 'until [ -e end ]; do sleep 0.1; done' &
check "a job with --grace" wait_until 20 state_is nightly held
start request
says "waiting for nightly"
etcd_kill 2
says "waiting for the member"
: >end
check "the job ends" wait_until 60 state_is nightly free
persists "beside a dead member"
refute "it waits for another host's job" grep report unit.log
cancel
turn_is_over

# ---- a host that is broken or cut off keeps its turn until that is over ----
code 0 lock reboot 30d --owner "$owner"
start release HEALTHY="test -e $T/mended"
persists "a broken host"
code 0 exists reboot
etcd_pause 0 1
: >mended
persists "a host that is cut off"
etcd_resume 0 1
finished "$unit"
turn_is_over
let_go "$elsewhere"
