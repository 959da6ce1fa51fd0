#!/usr/bin/env bash
# suites: checked first
# lokt why, top and audit tell of the jobs in trouble, and of watches. A watch of 1ms is overdue at once.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
export LOKT_MOUNT=$M
. "$lib_tree/tests/harness/terminal.sh" || exit 1

lokt_start
code 0 guard good --overdue-after 1h -- true
code 0 guard stopped --overdue-after 1ms -- true
code 3 guard billing --overdue-after 1h -- sh -c 'exit 3'
code 0 lock blocked 1h --owner maria
code 2 guard blocked -n --overdue-after 1ms -- true
code 1 guard unwatched -- false

# begins PATTERN: the first line of the last output.
begins() {
	head -n 1 "$T/said" | grep -Eqx -- "$1" || fail "it does not begin with '$1': $(<"$T/said")"
}

# ---- why leads with the trouble, and its exit code is about the lock ----
for name in good unwatched; do
	code 0 why $name
	begins "$name is free"
done
code 0 why billing
begins 'billing is in trouble: failed [0-9]+[sm] ago; exit 3'
told "expects a success every 1 h; it has seen none"
refute "it does not sound well, or retired" grep -e 'is free' -e --forget "$T/said"
code 0 why stopped
begins 'stopped is overdue by [0-9]+[sm]: not started since .*'
told "lokt jobs --forget stopped"
code 2 why blocked
begins 'blocked is overdue by [0-9]+[sm]: skipped; maria holds it for [0-9]+[sm]'
told "blocked is held by maria"
code 2 why blocked --json
same "the JSON" '["held","skipped"]' "$(jq -c '[.state, .trouble[].cause]' "$T/said")"

# ---- top ----
"$LOKT" top >table 2>"$T/said"
refute "the table has only locks" grep billing table
same "the trouble goes beside it" "blocked stopped billing" "$(cut -d' ' -f2 "$T/said" | xargs)"
shows 80x24 "$LOKT" top
sees 'trouble 3'
sees '^billing +failed +exit 3, '
sees '^blocked +overdue [0-9]+[sm] +skipped; maria holds it'
code 0 guard billing --overdue-after 1h -- true
misses '^billing +failed'
code 0 jobs --forget stopped
sees 'trouble 1'
sees 'job-forget +stopped'
press / good Enter
misses 'trouble'
for name in {1..9}; do
	code 1 guard "job$name" --overdue-after 1h -- false
done
shows 80x12 "$LOKT" top
sees 'jobs in trouble; see: lokt why \S+ \(3 more: lokt jobs --trouble\)'
sees '^blocked +lease'

# ---- audit ----
code 0 audit stopped
check "a watch" grep -q 'watch .* overdue after 1 ms$' "$T/said"
check "its end" grep -q 'job-forget .* the watch and the runs of all users$' "$T/said"
