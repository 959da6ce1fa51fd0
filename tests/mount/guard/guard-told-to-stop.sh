#!/usr/bin/env bash
# suites: checked
# A command that answers SIGTERM with 0 has the outcome signal 15, unless its own job has sent that signal.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

need pgrep
lokt_start
export LOKT_MOUNT=$M

# `./polite NAME` exits with 0 after SIGTERM, or once NAME.go exists. It notes SIGHUP and SIGINT in NAME.got, and goes on.
cat >polite <<'END'
#!/bin/bash
trap 'exit 0' TERM
trap ': >"$1.got"' HUP INT
echo $$ >"$1.new" && mv "$1.new" "$1.pid"
until [ -e "$1.go" ]; do sleep 0.05 & wait; done
exit 0
END
chmod +x polite

# stopped NAME: guard exits with 0 and prints nothing, and the run is a failure.
stopped() {
	returns "$1" 0
	same "what the guard of $1 prints" "" "$(<"$1.err")"
	outcome_is "$1" "[null,15]"
	refute "the last run of $1 is ok" "$LOKT" last "$1"
}

failed_total() {
	sed -nE 's/^lokt_jobs_failed_total(\{.*\})? //p' "$M/metrics"
}

lib_as=(setsid env --default-signal)
guard alone --every 1h --retry 1ms -- ./polite alone
env kill -TERM "${guards[alone]}"
stopped alone
code 0 guard alone --every 1h --retry 1ms -w 60 -q -- true

guard graced --grace 1m -- ./polite graced
kill -TERM -- "-${guards[graced]}"
stopped graced

# systemd signals each process of a unit.
guard unit -- ./polite unit
kill -TERM "${guards[unit]}" "$(pgrep -P "${guards[unit]}" -x lokt-warden)" "$(<unit.pid)" 2>/dev/null
stopped unit

# The job ends before guard has passed the signal on.
for flag in --quiet --grace=1m; do
	name=slow${flag//[^a-z]/}
	guard "$name" $flag -- sh -c 'trap "exit 0" TERM; echo $$ >"$0.new"; mv "$0.new" "$0.pid"; while :; do sleep 0.05; done 2>/dev/null' "$name"
	warden=$(pgrep -P "${guards[$name]}" -x lokt-warden)
	kill -STOP "${guards[$name]}"
	kill -TERM -- "-${guards[$name]}"
	wait_until 5 eval '! pgrep -P "$warden"' || fail "the warden keeps a child"
	kill -CONT "${guards[$name]}"
	stopped "$name"
done

# The same, with a background process that outlives the command.
guard straggler -- sh -c 'trap "exit 0" TERM; ./deaf straggler & wait'
warden=$(pgrep -P "${guards[straggler]}" -x lokt-warden)
kill -STOP "${guards[straggler]}"
kill -TERM -- "-${guards[straggler]}"
wait_until 5 happened '.name == "straggler" and .event == "outcome"' || fail "the command does not end"
kill -KILL "$(<straggler.pid)"
wait_until 5 eval '! pgrep -P "$warden"' || fail "the warden keeps a child"
kill -CONT "${guards[straggler]}"
stopped straggler

# `timeout 1h ./script` leads the process group, signals it, and ends with the script. So it may be gone before guard looks.
mkfifo expire
"${lib_as[@]}" sh -c '"$0" guard timed -- ./polite timed & echo $! >timed-guard.pid; read -r _ <expire; kill 0' "$LOKT" &
leader=$!
works timed
exec {expire}>expire
kill -STOP "$(<timed-guard.pid)"
exec {expire}>&-
wait $leader 2>/dev/null
kill -CONT "$(<timed-guard.pid)"
outcome_is timed "[null,15]"

guard outer -- "$LOKT" guard outer --reenter -- ./polite outer
kill -TERM "${guards[outer]}"
stopped outer

guard left -- sh -c './work worker & exec ./polite left'
works worker
kill -TERM "${guards[left]}"
returns left 0
kill "$(<worker.pid)"
outcome_is left "[null,15]"

# None of those raises the alert LoktJobFailed. A watched job does, and so does a command that dies of the signal.
same "failed jobs after clean stops" 0 "$(failed_total)"
"$LOKT" guard watched --overdue-after 1h -- true 2>/dev/null
guard watched --overdue-after 1h -- ./polite watched
kill -TERM "${guards[watched]}"
returns watched 0
wait_until 5 eval '! "$LOKT" jobs --trouble watched >/dev/null' || fail "the watched job is not in trouble"
guard dies -- ./work dies
kill -TERM "${guards[dies]}"
returns dies 143
outcome_is dies "[null,15]"
same "failed jobs" 2 "$(failed_total)"

guard lost --on-lost term -- ./polite lost
code 0 unlock lost --force
returns lost 1

# ---- signals that take no success back ----

for sig in HUP INT; do
	guard $sig -- ./polite $sig
	kill -$sig "${guards[$sig]}"
	wait_until 5 test -e $sig.got || fail "the command does not get SIG$sig"
	: >$sig.go
	outcome_is $sig "[0,null]"
done

# The command has ended by itself, and its background process is told to stop.
guard over -- sh -c './work over &'
returns over 0
kill -TERM "$(ps -o ppid= -p "$(<over.pid)" | tr -d ' ')"
outcome_is over "[0,null]"

# tidy NAME COMMAND…: the job ends its own helpers, and is a success.
tidy() {
	"${lib_as[@]}" "$LOKT" guard "$1" -- "${@:2}" 2>"$1.err" &
	guards[$1]=$!
	returns "$1" 0
	outcome_is "$1" "[0,null]"
}
tidy trap bash -c 'trap "exit 0" TERM; trap "kill 0" EXIT; true'
tidy subshell bash -c 'trap : TERM; (trap "kill 0" EXIT; true); true'
tidy program bash -c 'trap : TERM; env kill 0; true'
tidy nested "$LOKT" guard inner -- bash -c 'trap "" TERM; kill 0'
outcome_is inner "[0,null]"

lib_as=(setsid env --ignore-signal=TERM)
guard deaf -- ./polite deaf
kill -TERM -- "-${guards[deaf]}"
: >deaf.go
outcome_is deaf "[0,null]"

# The command ignores a SIGTERM that only guard gets, and finishes its work. If the job gets the signal too, it counts.
lib_as=(setsid env --default-signal)
for case in '+:[0,null]' '-:[null,15]'; do
	name=ignores${case%%:*}
	name=${name/+}
	guard "$name" -- "$LOKT" guard "$name" --reenter -- env --ignore-signal=TERM ./polite "$name"
	kill -TERM -- "${case%%:*}${guards[$name]}"
	# Guard passes its signals on in order.
	wait_until 5 eval 'grep -Eq "^ShdPnd:\s+0+$" "/proc/${guards[$name]}/status"' || fail "guard does not read the signal"
	kill -HUP "${guards[$name]}"
	wait_until 5 test -e "$name.got" || fail "the command does not get SIGHUP"
	: >"$name.go"
	outcome_is "$name" "${case#*:}"
done
