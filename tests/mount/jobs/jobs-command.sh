#!/usr/bin/env bash
# suites: checked first
# lokt jobs: its rows, why a job is overdue, and the exit codes of --trouble. A watch of 1ms is overdue at once.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
export LOKT_MOUNT=$M
. "$lib_tree/tests/harness/terminal.sh" || exit 1

lokt_start

# row PATTERN: the last output has such a row, with one blank between its columns.
row() {
	tr -s ' ' <"$T/said" | grep -Eqx -- "$1" || fail "no row '$1' in: $(<"$T/said")"
}

names() {
	awk 'NR > 1 { print $1 }' "$T/said" | paste -sd ' '
}

# causes NAME…: the state and the cause of each row.
causes() {
	"$LOKT" jobs --json "$@" | jq -r '[.jobs[] | "\(.state):\(.cause)"] | join(" ")'
}

# ---- all is well ----
code 0 jobs
told "no job is watched or in use"
code 3 jobs --trouble
told "no job is watched"
code 0 guard good --overdue-after 1h -- true
code 1 guard one-off -- false
code 0 jobs --trouble
same "nothing is printed" "" "$(<"$T/said")"
code 3 jobs --trouble good godo
told "no job matches godo; the nearest is good"
code 3 jobs --trouble good one-off
told "one-off is not watched"
code 3 jobs good 'x*'
row 'good ok \. [0-9]+[sm] ago due in (1h|5[0-9]m)'

# ---- failures and the present ----
code 0 guard billing --overdue-after 1h -- true
code 3 guard billing --overdue-after 1h -- sh -c 'exit 3'
code 137 guard killed --overdue-after 1h -- sh -c 'kill -KILL $$'
code 0 lock deploy 1h --owner ci-41
queue waiter deploy
code 0 lock gpu 1h --slots 4 --take 3
code 0 freeze release 49h --reason holidays
exec 3>"$M/run/file"
flock 3
code 0 jobs
same "trouble comes first, then other failures" "billing killed one-off deploy good gpu release" "$(names)"
row 'billing failed \.x [0-9]+[sm] ago exit 3, [0-9]+[sm] ago'
row 'killed failed x never killed by signal 9, [0-9]+[sm] ago'
row 'one-off failed x never exit 1, [0-9]+[sm] ago; not watched'
row 'deploy - - ci-41 for [0-9]+[sm]; 1 waits'
row 'gpu - - 3 of 4 slots'
row 'release - - frozen for 2d[01]h more: holidays'
LC_ALL=C.UTF-8 code 0 jobs billing
told '·✗'
code 0 jobs 'g*' billing
same "operands" "billing good gpu" "$(names)"
code 2 jobs --trouble
same "only trouble, and no advice in a pipe" "billing killed" "$(names)"
code 0 jobs --trouble 'g*'
code 2 jobs --trouble billing godo
told "no job matches godo"
code 2 jobs --trouble --json billing
check "the JSON" jq -e '.current and .more == 0 and (.jobs | length == 1) and (.jobs[0] | .name == "billing" and .trouble and
	.state == "failed" and .runs == "sf" and .failures == 1 and .last.exit == 3 and .watch.overdue_ms == 3600000 and
	.last_success_ts != null and .holders == 0 and .waiters == 0 and .frozen == false and .detail != "")' "$T/said"
die KILL "$waiter"

# ---- exit codes with a meaning, and a job that hangs ----
code 127 guard typo --overdue-after 1h -- /no/such/command
for _ in 1 2; do
	code 124 guard slow --overdue-after 1h -- sh -c 'exit 124'
done
code 0 guard stuck --overdue-after 1h -- true
hold stuck stuck@overdue=1h
code 0 jobs stuck
row 'stuck ok \. [0-9]+[sm] ago running [0-9]+[sm]'
code 2 guard stuck -n --overdue-after 1h -- true
code 0 jobs typo slow stuck
row 'typo failed x never exit 127, command not found, [0-9]+[sm] ago'
row 'slow failed xx never exit 124, timed out, [0-9]+[sm] ago; failed 2 times'
row 'stuck ok \. [0-9]+[sm] ago running [0-9]+[sm]; a start was skipped [0-9]+[sm] ago'
shows 80x30 "$LOKT" jobs typo stuck
sees '^To see the cause: lokt why typo$'
code 0 jobs --forget typo slow

# ---- why a job is overdue ----
code 0 guard stopped --overdue-after 1ms -- true
hold runner hangs@overdue=1ms
code 0 lock blocked 1h --owner maria
code 2 guard blocked -n --overdue-after 1ms -- true
code 0 guard cooling --every 50h --overdue-after 1ms -- true
code 0 freeze paused 1h
code 2 guard paused --overdue-after 1ms -- true
echo "{\"event\":\"watch\",\"name\":\"absent\",\"uid\":$UID,\"overdue_ms\":1}" >"$M/renew"
sleep 0.01
code 0 jobs --all
row 'stopped overdue [0-9]+[sm] \. [0-9]+[sm] ago not started since [A-Z][a-z]{2} [0-9:]{5}'
row 'hangs overdue [0-9]+[sm] never still running after [0-9]+[sm]'
row 'blocked overdue [0-9]+[sm] never skipped; maria holds it for [0-9]+[sm]'
row 'cooling overdue .* in a cooldown for 2d[12]h more'
row 'paused excused never frozen for (5[0-9]m[0-9]+s|1h0m) more'
row 'absent overdue [0-9]+[sm] never never started'
same "the causes" "overdue:skipped overdue:cooldown overdue:running overdue:not-started excused:null" \
	"$(causes blocked cooling hangs stopped paused)"
queue waiter blocked
same "a waiter that only uses the lock" overdue:skipped "$(causes blocked)"
die KILL "$waiter"
queue waiter blocked@overdue=1ms
same "a job that waits" overdue:waiting "$(causes blocked)"
die KILL "$waiter"
code 0 unfreeze paused
code 2 jobs --trouble paused
row 'paused overdue .* skipped [0-9]+[sm] ago: it was frozen'

# ---- runs that fail or end without an exit code keep a job overdue ----
code 0 lock forgetful --overdue-after 2s
still() { # NAME CAUSE COMMAND…: after the command, the job is overdue for that cause
	"${@:3}"
	[ "$(causes "$1")" = "overdue:$2" ]
}
check "runs that fail" wait_until 10 still failing failing "$LOKT" guard failing --overdue-after 2s -- false
check "runs without an outcome" wait_until 10 still forgetful untold sh -c '"$0" lock forgetful --reenter --overdue-after 2s && "$0" unlock forgetful' "$LOKT"

# ---- a terminal of 80 columns keeps long names and the causes whole ----
for _ in {1..16}; do
	code 0 guard nightly-export -- true
done
shows 80x30 "$LOKT" jobs
sees '^code 0'
check "a cause is whole" on_screen '^paused .* it was frozen$'
check "older runs make room" on_screen '^nightly-export +ok +(·){4,15} '
long=logs-ip-10-0-12-34.eu-west-1.compute.internal
code 0 guard $long -- true
shows 80x30 "$LOKT" jobs
sees '^code 0'
check "a long name has a line of its own" on_screen "^$long\$"
check "the rest of its row follows" on_screen '^ +ok +· +[0-9]+[sm] ago$'
check "it takes no room from the others" on_screen '^paused .* it was frozen$'
shows 160x30 "$LOKT" jobs
sees "^$long +ok "

# ---- --forget ----
code 0 jobs --forget stopped one-off
told "forgot stopped ($(id -un)) and its watch"
code 3 jobs stopped
code 3 jobs --forget stopped billing
told "remembers no job stopped"
code 3 jobs billing

# ---- wrong lines ----
for words in --forget '--forget --all a' '--all --trouble' a/b a+b; do
	# shellcheck disable=SC2086 # several words
	code 64 jobs $words
done
code 64 jobs --forget 'a*'
code 64 jobs '*a'
code 64 health
told "lokt jobs"

# ---- a mount that is stuck, dead or gone ----
let_go "$runner"
exec 3>&-
kill -STOP "$D"
code 3 jobs --trouble
kill -CONT "$D"
told "has not answered"
lokt_slay
code 3 jobs --trouble
told "is gone"
code 1 jobs
fusermount3 -uz "$M" || fail "cannot clear the dead mount"
code 3 jobs --trouble
told "is not a lokt mount"
