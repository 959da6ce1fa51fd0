#!/usr/bin/env bash
# suites: checked
# A command succeeds and leaves its work in the background, and the hold is then lost. The warden kills that work in time, and
# reports the failure.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

pidfd_getfd=438
filter=(python3 "$lib_tree/tests/harness/helpers/sandbox.py" seccomp "$pidfd_getfd")
"${filter[@]}" true || skip "this kernel has no seccomp filters"
lokt_start
export LOKT_MOUNT=$M

# ---- under a filter of system calls; the daemon continues before the hold expires, and must not log a success ----
check "guard returns" "${filter[@]}" "$LOKT" guard filtered --ttl 8s -- sh -c './work filtered >/dev/null 2>&1 &'
works filtered
kill -STOP "$D"
wait_until 10 dead filtered || fail "the work outlives its hold"
kill -CONT "$D"
wait_until 5 state_is filtered free || fail "the lock is still held"
same "logged successes" 0 "$(count '.name == "filtered" and .event != "outcome" and .exit == 0')"
code 2 last filtered

# ---- the warden's standard error hangs, since it is a file of the stopped daemon ----
"$LOKT" guard mute --ttl 2s --on-lost term --kill-after 50ms -- sh -c './deaf mute 2>/dev/null &' 2>>"$M/files/messages"
works mute
kill -STOP "$D"
wait_until 5 dead mute || fail "the work outlives its hold while the warden cannot print"
kill -CONT "$D"

# ---- the warden's descriptor does not keep the lock for a helper that has closed its own ----
# shellcheck disable=SC2016 # the job expands it
code 0 guard helper --ttl 1h -- sh -c '(until [ -e close ]; do sleep 0.02; done; eval "exec $LOKT_FD>&-"; exec ./work helper) &'
code 2 guard helper --try -- true
touch close
works helper
outcome_is helper '[0,null]'
check "the helper continues" runs helper
