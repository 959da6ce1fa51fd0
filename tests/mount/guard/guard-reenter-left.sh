#!/usr/bin/env bash
# suites: checked
# A command has ended, and left a guard --reenter without the descriptor. The outer guard ends that job before it gives up the hold.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1
need ps

lokt_start
export LOKT_MOUNT=$M

# The inner guard only warns, so nothing but the outer one can end its job. NAME-other is a process that needs no lock.
cat >script <<'END'
./work "$1-other" &
"$2" guard "$1" --reenter --on-lost warn -- ./work "$1" &
until [ -e "$1.pid" ] && [ -e "$1-other.pid" ]; do sleep 0.02; done
END

# leave NAME FLAG…: runs the script under a guard with these flags, until that guard has returned.
leave() {
	guard "$@" -- ./wrap sh script "$1" "$LOKT"
	returns "$1" 0
}

# warden_of NAME: prints the pid of the outer warden, which has adopted the script's processes.
warden_of() {
	ps -o ppid:1= -p "$(<"$1-other.pid")"
}

seconds=$((4 * ${LOKT_TEST_PATIENCE:-1}))

leave unrenewed --ttl $seconds --close
kill -STOP "$D"
check "the job ends while the daemon hangs" wait_until 10 dead unrenewed
kill -CONT "$D"

leave overtime --max-time $seconds
next overtime

guard middle --close -- "$LOKT" guard middle --reenter --max-time $seconds -- sh script middle "$LOKT"
next middle

leave signalled
kill -TERM "$(warden_of signalled)"
next signalled

# The inner guard notices a break itself, so its own --on-lost applies.
leave broken
warden=$(warden_of broken)
code 0 unlock --force broken
says broken "the ancestor's hold has ended"
check "the outer warden ends" wait_until 5 lib_dead "$warden"
check "the job that only warns continues" runs broken

for name in unrenewed overtime middle signalled broken; do
	check "the other process of $name continues" runs $name-other
done

# A process that was spared reenters while the rest of the job still keeps the hold. The outer guard ends it with that job.
cat >script <<'END'
(until [ -e "$1.go" ]; do sleep 0.02; done; exec "$2" guard "$1" --reenter --on-lost warn -- ./work "$1-comer") &
"$2" guard "$1" --reenter -- ./deaf "$1" &
until [ -e "$1.pid" ]; do sleep 0.02; done
END

# come_late NAME FLAG…: runs the script until --max-time has passed, and then lets the spared process start NAME-comer.
come_late() {
	leave "$@" --max-time $seconds
	wait_until 10 grep -q max-time "$1.err" || fail "the job does not run out of time"
	touch "$1.go"
	works "$1-comer"
}

come_late hung --ttl $seconds --kill-after 5m
kill -STOP "$D"
check "the latecomer ends while the daemon hangs" wait_until 10 dead hung-comer
kill -CONT "$D"

come_late forced --kill-after 5m
code 0 unlock --force forced
ends forced forced-comer

come_late late --kill-after 5m
kill -KILL "$(<late.pid)"
code 2 guard late -w 1 -- true
kill -KILL "$(<late-comer.pid)"
check "the hold ends with the latecomer" wait_until 5 state_is late free
