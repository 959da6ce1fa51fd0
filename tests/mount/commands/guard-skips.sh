#!/usr/bin/env bash
# No helper and no job that hangs keeps a lock in silence: the exit codes 141 and 129, --close, --max-time, and a break.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M
# `./helped NAME COMMAND` starts a helper without the descriptor, and then runs the command.
printf '%s\n' '#!/bin/bash' './work "$1" {LOKT_FD}>&- & until [ -e "$1.pid" ]; do sleep 0.02; done; set -o pipefail; eval "$2"' >helped
chmod +x helped

guard pipe -- ./helped pipe 'yes | head -n 1 >/dev/null'
guard usage -- ./helped usage 'exit 129'
guard killed -q -- ./helped killed 'exit 143'
returns pipe 141
returns usage 129
returns killed 143
for name in pipe usage; do
	code 0 guard $name -w 60 -- true
	check "the helper of $name is left alone" runs $name
	same "guard's messages" "" "$(<$name.err)"
done
check "any other code above 128 counts as a kill" state_is killed held
says killed "the lock stays held until the rest of it has ended: pid $(<killed.pid) ("

# ---- a break names what it kills ----

code 2 why killed
told "guard then kills pid $(<killed.pid) (sleep 100)"
code 0 unlock killed --force
told "guard kills the job that held it: pid $(<killed.pid) (sleep 100)"
ends killed
guard service -- bash -c './work service & ./helped spared true'
returns service 0
code 0 unlock service --force
told "pid $(<service.pid) ("
refute "a process without the descriptor is named" grep "pid $(<spared.pid) " "$T/said"
guard warned --on-lost warn -- ./work warned
code 0 unlock warned --force
refute "a job that continues is named" grep kills "$T/said"

# ---- --force --owner and --token ----

for job in 0 1 2 3; do
	"$LOKT" guard pool --slots 4 --owner job$job -- ./work job$job 2>job$job.err &
	guards[job$job]=$!
	works job$job
done
code 2 why pool
told "lokt unlock pool --force --token $(status pool .holder.token) "
token=$(status pool '.holders[3].token')
code 64 unlock pool --token "$token"
code 64 unlock pool --force --token 0
told "takes a number from 1, not '0'"
code 3 unlock pool --force --token "$token" --owner job0
code 0 unlock pool --force --token "$token"
returns job3 137
code 3 unlock pool --force --token "$token"
told "no hold on pool has the token $token: it is held by job0"
code 3 unlock pool --force --owner job9
code 0 unlock pool --force --owner job1
returns job1 137
same "the other holders" "job0 job2" "$(status pool '[.holders[].owner] | join(" ")')"
LOKT_OWNER=job0 code 0 unlock pool --force
ends job0 job2
code 0 guard daily --every 1h --owner a -- true
code 3 unlock daily --force --owner b
code 0 unlock daily --force --owner a

# ---- --close ----

code 0 guard outer -- "$LOKT" guard closed -o -- sh -c 'echo "fd=${LOKT_FD-}"; ls -l /proc/$$/fd 2>/dev/null | grep -c locks/closed || :'
same "the command has no descriptor" $'fd=\n0' "$(<"$T/said")"
guard free --close -- sh -c './work free & until [ -e free.pid ]; do sleep 0.02; done'
returns free 0
code 0 guard free -n -- true
check "what the command has left is not killed" runs free
guard whole --close -- ./wrap ./work whole
kill -TERM "${guards[whole]}"
returns whole 143
check "a job that is cut short stays whole" state_is whole held
finish whole

# ---- --max-time ----

code 0 guard quick --max-time 1h -- true
"$LOKT" guard hung -q --max-time 1s --kill-after 100ms -- sh -c 'trap "" TERM; (setsid ./work hung &); sleep 100' 2>hung.err
same "the exit code" 124 $?
says hung "has reached its --max-time of 1 s"
[ ! -e hung.pid ] || check "the whole job has ended when guard returns" dead hung
code 0 guard hung -n -- true
code 124 guard left --max-time 100ms -- sh -c 'sleep 100'
code 0 guard behind --max-time 3s -- sh -c 'sleep 100 >/dev/null 2>&1 &'
code 0 guard behind -w 60 -- true
guard lost --max-time 1h --kill-after 1h -- ./deaf lost
code 0 unlock lost --force
returns lost 137

# Neither a stopped guard nor a lost hold lifts the limit. The jobs bring these about at once.
"$LOKT" guard stopped --max-time 2s -- sh -c 'kill -STOP $(ps -o ppid= $PPID); sleep 100' 2>stopped.err &
guards[stopped]=$!
wait_until 5 grep -q max-time stopped.err || fail "a stopped guard keeps the lock"
returns stopped 124
"$LOKT" guard survivor --max-time 2s --on-lost term -- \
	sh -c 'trap "" TERM; ./work survivor & trap - TERM; "$LOKT" unlock survivor --force; wait' >survivor.err 2>&1
wait_until 5 grep -q max-time survivor.err || fail "a process that ignores SIGTERM outlives the limit"

code 0 guard short --m "$M" --c 7 -- "$LOKT" guard other --ma 1h --cl --re -- true
code 7 guard short -- "$LOKT" guard short -n --c 7 -- true
