#!/usr/bin/env bash
# suites: checked first
# Checks that the overdue time of a job can be in months or years, and that other durations cannot. "1M" still means one
# minute, and causes a warning when it sets or changes a job's watch.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
export LOKT_MOUNT=$M

lokt_start

minute=60000 day=86400000

# sets MS WARNING COMMAND NAME TIME [ARG…]: the command succeeds with this standard error, and the watch has that time.
sets() {
	"$LOKT" "$3" "$4" --overdue-after "${@:5}" >/dev/null 2>said || fail "lokt ${*:3}: $(<said)"
	same "standard error of lokt ${*:3}" "$2" "$(<said)"
	same "the watch after lokt ${*:3}" "$1" "$(jq '[.jobs[].watch.overdue_ms] | max' "$M/jobs/$4")"
}

advice="write mo for months, or m for minutes"
sets $minute "lokt: job: --overdue-after 1M is 60 s; $advice" guard job 1M -q -- true
sets $minute "" guard job 1M -- true
sets $((3 * minute)) "lokt: job: --overdue-after 3 M is 3 min; $advice" guard job '3 M' -- true
sets $minute "" guard job 1m -- true
sets $((2 * minute)) "" guard job PT2M -- true
sets $((90 * minute)) "" guard job 1H30M -- true
sets $((32 * day)) "" guard job '1 Month' -- true
sets $((367 * day)) "" guard job 1y -- true
sets $((64 * day)) "" lock lease 2mo
sets $minute "lokt: other: --overdue-after 1M is 60 s; $advice" lock other 1M

sets $minute "lokt: bills: --overdue-after 1M is 60 s; $advice" declare bills 1M --everyone
sets $minute "" declare bills 1M --description monthly
sets $((32 * day)) "" declare bills 1mo
sets $((32 * day)) "" guard bills 1M -- true
check "lokt writes days" test -e "$M/declared/bills@overdue=32d"

check "a declaration by hand" touch "$M/declared/taxes@overdue=1y"
check "a request by hand" cat "$L/plain@overdue=1mo" >/dev/null
same "their watches" "$((32 * day)) $((367 * day))" "$(jq '.jobs[0].watch.overdue_ms' "$M"/jobs/{plain,taxes} | xargs)"

code 64 guard job --every 0.5mo -- true
code 64 last job --within 1y

# ---- where a capital M could skip jobs or end a freeze early, it is refused ----
for words in 'guard x --every 1M -- true' 'lock x --every 1M' 'lock x 1M' 'lock x --ttl 1M' 'freeze x 1M' 'freeze x --ttl=1M'; do
	# shellcheck disable=SC2086 # they are words
	code 64 $words
	told "write 1m for minutes, or 30d for a month"
done
check "a refused command has no effect" state_is x free
code 0 lock x 30M -w 1M
code 0 renew x 1M
code 0 freeze x PT1M
