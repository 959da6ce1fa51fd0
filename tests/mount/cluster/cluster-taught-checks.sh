#!/usr/bin/env bash
# suites: once
# The manual's script that asks who leads, its check of etcd for cron, and the commands of the units for rolling reboots.
# install/cluster-month.sh runs them all under systemd.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

mkdir bin && ln -s "$LOKT" bin/lokt
PATH=$T/bin:$PATH
leads=$("$MANUAL" block README 'lokt exists scheduler') || fail "the guide does not ask who leads"
watch=$("$MANUAL" block lokt-cluster.7 'lokt doctor --json' | sed /^PATH=/d) || fail "the manual does not watch etcd"

# leads_on HOST: prints the exit code of the guide's script.
leads_on() {
	on "$1"
	sh -c "${leads//\/mnt\/lokt/$M}" >/dev/null 2>&1
	echo $?
}

# unit_script UNIT TEXT: prints the script of the unit's ExecStart=sh -c with this text, for the host web1 and without pauses.
unit_script() {
	sed -z 's/\\\n//g' "$lib_tree/examples/reboots/$1.service" |
		sed -n "/$2/s/^ExecStart=sh -c '\(.*\)'\$/\1/p" | sed 's/\$\$/$/g; s/%H/web1/; s/sleep [0-9]*/sleep 0.1/' | grep . ||
		fail "$1 has no script with $2"
}
members_await=$(unit_script lokt-reboot cluster.members) && turn_release=$(unit_script lokt-reboot-done unlock) || exit

etcd_start 3 --unsafe-no-fsync
host_start b session_ttl=1m
host_start a session_ttl=1m
same "without a leader" "3 3" "$(leads_on a) $(leads_on b)"
hold leader scheduler
same "a leads" "0 3" "$(leads_on a) $(leads_on b)"

# ---- all is well ----
wait_until 30 sh -c "$watch" || fail "the check fails: $(sh -c "$watch" 2>&1)"
same "what the check prints" "" "$(sh -c "$watch" 2>&1)"
check "the wait for the members ends" timeout 60 sh -c "$members_await"
check "a boot while nobody has a turn" env HEALTHY=true timeout 60 sh -c "$turn_release"
code 0 lock reboot 30d --owner web2
check "a boot in another host's turn" env HEALTHY=true timeout 60 sh -c "$turn_release"
code 0 unlock reboot --owner web2
code 0 lock reboot 30d --owner web1
refute "a broken host ends its turn" env HEALTHY='exit 3' timeout 2 sh -c "$turn_release"
code 0 exists reboot

# ---- one member is dead ----
etcd_kill 2
wait_until 60 eval '! sh -c "$watch" >"$T/said"' || fail "the check misses a dead member"
told "etcd at"
refute "a host reboots beside a dead member" timeout 2 sh -c "$members_await"

# ---- the host is cut off ----
etcd_pause 0 1
same "the field of a leader that is cut off" true "$(status scheduler .holder.local)"
same "a leader that is cut off" 1 "$(leads_on a)"
HEALTHY=true timeout 120 sh -c "$turn_release" >release.out 2>&1 &
wait_until 30 grep -q "did not confirm\|unknown" release.out || fail "the release does not fail: $(<release.out)"
etcd_resume 0 1
finished $!
code 3 exists reboot
let_go "$leader"

LOKT_MOUNT=$T/none refute "the check passes without a mount" sh -c "$watch"
