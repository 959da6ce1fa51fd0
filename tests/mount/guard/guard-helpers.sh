#!/usr/bin/env bash
# suites: checked first
# Checks whether a job's background processes keep the lock when its command exits with 141, 129 or 143 (as after SIGPIPE,
# SIGHUP or SIGTERM), and under --close. Also checks that unlock --force and lokt why list the processes that a break
# kills.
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
