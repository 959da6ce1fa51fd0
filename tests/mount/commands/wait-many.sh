#!/usr/bin/env bash
# suites: checked first
# Tests lokt wait with a prefix, @all and several operands.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M

# ---- holders count, also leases and locks on files; waiters and freezes do not ----
code 0 freeze prod-cold 1h
queue patient prod-cold@frozen=wait
code 0 wait @all 'prod-*' '*' prod-cold run/x.lock -w 0
code 0 lock prod-db 1h
code 2 wait idle 'prod-*' -w 0
told "a lock of prod-* is still held"
code 2 wait idle prod-db -w 0
told "prod-db is still held"
code 2 wait @all -w 0
code 0 wait 'test-*' prod -w 0
code 0 unlock prod-db
exec 9>"$M/run/x.lock"
flock 9
code 2 wait @all -w 0
code 2 wait idle run/x.lock -w 0
code 0 wait '*' 'run*' -w 0
exec 9>&-

# ---- an operand that was free is looked at again ----
hold second b
"$LOKT" wait 'a*' b 2>"$T/waiter" &
waiter=$!
wait_until 5 grep -qE 'poll|^0$' "/proc/$waiter/wchan" || fail "it does not wait: $(<"$T/waiter")"
hold first a1
sleep 0.6 # a pass that began before a1 was taken has ended
let_go "$second"
code 2 wait 'a*' -w 600ms
check "it still waits" kill -0 "$waiter"
let_go "$first"
wait "$waiter"
same "the exit code" 0 $?

# ---- mistakes ----
code 64 wait backup 10m
told "write -w 10m"
code 0 wait backup -w 10m
code 0 wait 10m backup
code 64 wait 'a*b'
code 64 wait a all
told "write @all instead"
code 0 lock all 1h
code 2 wait all -w 0
code 0 unlock all
: >"$M/declared/all"
code 0 wait all

lokt_slay
code 1 wait 'prod-*'
code 1 wait @all
