#!/usr/bin/env bash
# suites: checked first
# lokt last on a real mount: its exit codes, whose runs count, and its three formats.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M

code 0 guard good+bad --owner cron -- true
code 1 guard bad --owner cron -- false
code 0 last good
told "good: ok; last run "
code 2 last bad
told "exit 1; last success "
code 0 last bad --within 1h
code 3 last never
code 3 last good never
code 2 last never bad good
code 2 last bad never
for line in '' a+b 'good --json --metrics' 'good --within 0' 'good --within 401d' 'good --within 401 days' \
	'good --within 1 month' 'good --user no-such-user' 'good --owner cron@a'; do
	# shellcheck disable=SC2086
	code 64 last $line
done

# ---- --within takes long times, and needs no quotes ----
for line in 'good --within 400d' 'good --within 1 day' '--within 1 h 30 min good'; do
	# shellcheck disable=SC2086
	code 0 last $line
	same "the names of: $line" good "$(cut -d : -f 1 "$T/said")"
done
code 1 guard hours -- false
code 2 last good --within 3600 hours
told "hours: overdue"
code 1 guard 1h -- false
code 1 guard 5m -- false
for names in '1h 5m' '1h 10m' '2h 5m'; do
	# shellcheck disable=SC2086
	code 2 last --within 1d $names good
done

# ---- somebody else's run hides no failure ----
code 0 guard bad --shared --owner reader -- true
code 0 last bad
code 2 last bad --owner cron
code 2 last bad --owner cron --user "$UID"
code 0 last bad --user "$(id -un)"
code 3 last bad --user $((UID + 1))

# ---- a run that goes on, a refusal and a nested guard end no run ----
code 7 guard outer -- sh -c "'$LOKT' guard outer --reenter -- true; exit 7"
exec 8<>"$L/outer"
code 2 guard outer -n -- true
code 2 last outer
told "exit 7; no known success; 1 running"
code 0 last outer good never good --metrics
told 'lokt_last_running{name="outer"} 1'
told 'lokt_last_status{name="outer"} 2'
told 'lokt_last_success_timestamp_seconds{name="never"} 0'
same "each name once" 3 "$(grep -c '^lokt_last_status' "$T/said")"
check "the time of a run" grep -Eq '^lokt_last_run_timestamp_seconds\{name="good"\} [0-9]{10}$' "$T/said"

# ---- a broken job has failed, whatever it says later. A plain lease tells nothing ----
code 0 unlock outer --force
{ echo 'exit 0' >&8; } 2>/dev/null
exec 8>&-
code 2 last outer --json
same "the object" "outer 2 failed 0 broken true null" \
	"$(jq -r '.names[] | "\(.name) \(.status) \(.verdict) \(.running) \(.last.state) \(.last.lost) \(.last_success)"' "$T/said")"
code 0 lock good 50ms
wait_until 5 state_is good free || fail "the lease stays"
code 3 last good
code 0 lock good 1m
code 0 unlock good --exit 0
code 0 last good

code 3 last good --mount "$T/none"
told unknown
code 0 last good --mount "$T/none" --metrics
told 'lokt_last_status{name="good"} 3'
