#!/usr/bin/env bash
# suites: checked kernel
# On a single host the outcome of a job reaches the log although the daemon was restarted meanwhile.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
flights shared
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1
export LOKT_MOUNT=$M

lokt_start "$(for_others)"
guard after -- sh -c './work after; exit 7'
guard amid -- sh -c './work amid; exit 8'
guard graced --grace 1h -- sh -c './work graced; exit 0'
guard left -- sh -c './work left & exit 4'
returns left 4
guard overdue --ttl 3s -- ./work overdue
guard unwatched -- ./work unwatched
# This outcome is reported, but its guard still has the descriptor when the daemon ends.
guard reported -- sh -c './work reported; exit 5'
warden=$(pgrep -x -P "${guards[reported]}" lokt-warden)
kill -STOP "${guards[reported]}"
kill -KILL "$(<reported.pid)"
wait_until 5 lib_dead "$warden" || fail "the warden does not end"
exec 9<>"$L/script"
token=$(status script .holder.token)
refute "a hold of this mount takes its outcome by token" bash -c "echo 'script@token=$token exit 3' >'$M/renew'"

# Guard does not wait for a daemon that is down.
lokt_stop
wait_until 10 dead overdue || fail "a job outlasts its TTL"
kill -KILL "$(<amid.pid)" "$(<graced.pid)"
returns amid 8
returns graced 0
kill -CONT "${guards[reported]}"
returns reported 5
lokt_start "$(for_others)" 9>&-
outcome_is reported "[5,null]"
outcome_is amid "[8,null]"
outcome_is graced "[0,null]"
# On a busy machine its TTL is over before the daemon is back.
wait_until 5 state_is overdue free || fail "overdue has not ended"
happened '.name == "overdue" and .event == "stale-break"' || outcome_is overdue "[null,9]"
code 2 last overdue

finish after
outcome_is after "[7,null]"
finish left
outcome_is left "[4,null]"
kill -KILL "$(pgrep -x -P "${guards[unwatched]}" lokt-warden)"
outcome_is unwatched "[null,9]"

for wrong in "script exit 3" "script@token=$token exit 256" "script@token=$((token + 1)) exit 3"; do
	refute "'$wrong' is accepted" bash -c "echo '$wrong' >'$M/renew'"
done
echo "script@token=$token signal 15" >"$M/renew" || fail "the outcome is refused"
if is_root; then
	as "$bob" bash -c "echo 'script@token=$token exit 0' >'$M/renew'" 2>"$T/said" && fail "another user reports the outcome"
	told "write error: Operation not permitted"
fi
exec 9>&-
outcome_is script "[null,15]"
