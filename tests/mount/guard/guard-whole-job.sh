#!/usr/bin/env bash
# suites: checked kernel long
# Checks that lokt guard controls the whole job: the command and all its descendants, whether or not they have the lock's
# descriptor.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M

# warden NAME: prints the pid of the second process of that guard.
warden() {
	pgrep -P "${guards[$1]}" -x lokt-warden
}

# ---- guard is killed, alone or with its process group, or its warden is ----

guard alone -- ./wrap ./work alone
kill -KILL "${guards[alone]}"
next alone

lib_as=(setsid)
guard group -- ./wrap setsid ./work group
lib_as=()
kill -KILL -- "-${guards[group]}"
next group

lib_as=(bash -c './work bystander & exec "$@"' -)
guard warden -- ./wrap ./work warden
lib_as=()
works bystander
kill -KILL "$(warden warden)"
next warden
returns warden 137
check "a child that guard had before is left alone" runs bystander

# ---- the command is ended before its children: they keep the lock ----

guard term --ttl 1500ms -- ./wrap ./work term
guard polite -- bash -c 'trap "exit 0" TERM; eval "./work polite $LOKT_FD>&- &"; wait'
guard victim -- sh -c 'echo $$ >wrapper.pid; exec ./wrap ./work victim'
guard outer -- "$LOKT" guard inner -- sh -c 'echo $$ >inner.pid; exec ./wrap ./work outer'
keeper=$(warden victim)
kill -TERM "${guards[term]}" "${guards[polite]}"
kill -KILL "$(<wrapper.pid)" "$(<inner.pid)"
returns term 143
returns polite 0
returns victim 137
returns outer 137
outlasts term
for name in term polite outer; do
	check "$name is held" state_is $name held
	finish $name
done
code 2 why victim
told "kill $keeper "
told "such as pid $(<victim.pid): sleep"
kill "$keeper"
next victim

# ---- the command ends by itself ----

out=$("$LOKT" guard left --ttl 1500ms -- bash -c 'echo done; exec >/dev/null 2>&1 7>&-
	./work left & ./wrap ./work helper & eval "./work daemon $LOKT_FD>&- &"
	exit 3' 2>&1 7>&1)
same "guard returns, and keeps no pipe open" "3 done" "$? $out"
touch left.err
works left && works daemon && works helper
outlasts left
code 0 unlock left --force
ends left helper
check "a process that closed the descriptor is left alone" runs daemon

guard closes -- bash -c 'eval "./work closes $LOKT_FD>&- &"; ./work last & until [ -e closes.pid ]; do sleep 0.02; done'
returns closes 0
works last
keeper=$(ps -o ppid= -p "$(<last.pid)")
check "held by a descendant" state_is closes held
kill "$(<last.pid)"
code 0 guard closes -w 60 -- true
wait_until 5 lib_dead $((keeper)) || fail "the warden stays after the release"
check "a release is no loss" runs closes

# A signal that guard's caller ignores does not cut the job short. SIGUSR1 arrives after it.
lib_as=(env --ignore-signal=HUP)
guard nohup --close -- sh -c 'trap "exit 0" USR1; ./work nohup & wait'
lib_as=()
kill -HUP "${guards[nohup]}"
kill -USR1 "${guards[nohup]}"
returns nohup 0
check "the lock is free after an ignored SIGHUP" wait_until 5 state_is nohup free

# ---- the lock is lost ----

guard lost -- sh -c '(setsid ./work lost &); exec ./wrap ./work wrapped'
works wrapped
code 0 unlock lost --force
returns lost 137
check "all has ended when guard returns" eval 'dead lost && dead wrapped'

guard slow --kill-after 300ms -- sh -c 'trap "exit 0" TERM; (./deaf slow &); sleep 100 & wait'
guard quick --on-lost term --kill-after 1h -- sh -c 'trap "echo cleaned >&2; exit 0" TERM; ./work quick & wait'
code 0 unlock slow --force
code 0 unlock quick --force
returns slow 1
check "killed after its time" dead slow
says slow "slow: its command was killed"
returns quick 1
says quick cleaned
code 64 guard x --on-lost warn --kill-after 1s -- true

if [ "$(id -u)" = 0 ]; then # as with `lokt guard -- sudo job`
	chmod 777 .
	lib_as=(setpriv --bounding-set -kill)
	guard immune -- sh -c 'setpriv --reuid 65534 ./work immune; :'
	lib_as=()
	code 0 unlock immune --force
	returns immune 143
	says immune "cannot end pid $(<immune.pid): Operation not permitted"
	refute "a failed kill is called a kill" grep "was killed" immune.err
fi

if unshare -m true 2>/dev/null; then # /proc hides a process that has changed its group
	lib_as=(unshare -m sh -c 'mount -t proc -o hidepid=2,gid=61000 proc /proc || exit
		exec setpriv --bounding-set -sys_ptrace "$@"' -)
	guard hidden -- setpriv --regid 65534 --clear-groups ./work hidden
	lib_as=()
	code 0 unlock hidden --force
	ends hidden
	returns hidden 137
fi

# ---- the job changes its TTL ----

guard shorter --ttl 1h --kill-after 1h -- sh -c '(./deaf shorter &); "$LOKT" renew shorter 1s; sleep 100'
ends shorter
says shorter "not renewed within 1 s"
guard longer --ttl 2s -- sh -c '"$LOKT" renew longer 1h; exec ./work longer'
kill -STOP "${guards[longer]}"
hold clock clock@ttl=2s
wait_until 5 state_is clock free || fail "no TTL passes"
kill -CONT "${guards[longer]}"
check "the longer TTL counts" runs longer
let_go "$clock"

# ---- the daemon hangs: the job ends before its TTL does ----

guard hung --ttl 1s -- ./work hung
kill -STOP "$D"
wait_until 5 dead hung
ended=$?
kill -CONT "$D"
same "the job ends while the daemon hangs" 0 $ended
returns hung 137

# ---- the daemon is restarted: guard follows its token ----

guard plain -- ./wrap ./work plain
guard timed --ttl $((${LOKT_TEST_PATIENCE:-3} + 1))s -- ./work timed # the TTL must outlast the restart
guard behind -- sh -c './work behind &'
returns behind 0
lokt_stop
lokt_start
outlasts timed
for name in timed plain behind; do # the TTL first, since a lease can wait seconds for a busy disk
	check "$name goes on" runs $name
	code 0 unlock $name --force
	code 0 lock $name 1h
	ends $name
	same "the next holder's lease of $name" 3600000 "$(status $name .holder.ttl_ms)"
done

# ---- the notice does not let a later reader pass ----

hold reader order@shared
"$LOKT" guard order -- sh -c 'echo writer >>order' 2>order.err &
writer=$!
wait_until 5 lib_waits $writer order || fail "the writer does not wait"
queue later order@shared
says order "; waiting"
same "the queue" "$writer $later" "$(status order '[.waiters[].pid] | join(" ")')"
let_go "$reader"
granted "$later"
same "the writer came first" writer "$(<order)"
let_go "$later"
