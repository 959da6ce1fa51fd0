#!/usr/bin/env bash
# suites: once
# The script of examples/leader.md that asks who leads, and the manual's check of etcd for cron.
# install/cluster-month.sh runs both under systemd.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

mkdir bin && ln -s "$LOKT" bin/lokt
PATH=$T/bin:$PATH
leads=$("$MANUAL" block "$lib_tree/examples/leader.md" 'lokt exists scheduler') || fail "leader.md does not ask who leads"
watch=$("$MANUAL" block lokt-cluster.7 'lokt doctor --json' | sed /^PATH=/d) || fail "the manual does not watch etcd"

# leads_on HOST: prints the exit code of that script.
leads_on() {
	on "$1"
	sh -c "${leads//\/mnt\/lokt/$M}" >/dev/null 2>&1
	echo $?
}

etcd_start 3 --unsafe-no-fsync
host_start b session_ttl=1m
host_start a session_ttl=1m
same "without a leader" "3 3" "$(leads_on a) $(leads_on b)"
hold leader scheduler
same "a leads" "0 3" "$(leads_on a) $(leads_on b)"

# ---- all is well ----
wait_until 30 sh -c "$watch" || fail "the check fails: $(sh -c "$watch" 2>&1)"
same "what the check prints" "" "$(sh -c "$watch" 2>&1)"

# ---- one member is dead ----
etcd_kill 2
wait_until 60 eval '! sh -c "$watch" >"$T/said"' || fail "the check misses a dead member"
told "etcd at"

# ---- the host is cut off ----
etcd_pause 0 1
same "the field of a leader that is cut off" true "$(status scheduler .holder.local)"
same "a leader that is cut off" 1 "$(leads_on a)"
etcd_resume 0 1
let_go "$leader"

LOKT_MOUNT=$T/none refute "the check passes without a mount" sh -c "$watch"

# ---- the disk is nearly full ----
is_root && mkdir c.state && mount -t tmpfs -o size=4m,mode=700 lokt-test c.state 2>/dev/null || exit 0
host_start c
refute "the check passes with a full disk" eval 'sh -c "$watch" >"$T/said"'
told "MiB are free for the log"
