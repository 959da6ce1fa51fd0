#!/usr/bin/env bash
# suites: checked first
# --since of audit and stats takes times without quotes, and in each form that Lokt prints.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M
code 1 guard backup -- false
code 0 guard other -- true

# ---- words ----
for command in audit stats; do
	for words in '10m ago' '2 hours' '1 h' '3 min 20 s ago' '2 d 3 h' 60d '52 weeks ago' 'yesterday 18:00'; do
		# shellcheck disable=SC2086 # several words
		code 0 $command --since $words
		told backup
	done
	for line in '--since 1 h ago other' 'other --since 1h ago' '--since 1h other' '--since=1h ago other'; do
		# shellcheck disable=SC2086
		code 0 $command $line
		told other
		refute "$command $line shows another lock" grep -q backup "$T/said"
	done
	for bad in 11000d 1700000000 99999999999999ms '12:00 MARS' 13-01 20250230 20251301 28122025 202501282500 2025-02-29 \
		2025-01-45 25-01-28 02-30 @ @1738095312000; do
		code 64 $command --since "$bad"
	done

	code 64 $command --since 1 month
	code 64 $command --since 11000 days

	"$LOKT" $command bakcup --json 2>"$T/said" >/dev/null || fail "$command of an unknown name fails"
	same "an unknown name" "lokt: the log has no events of bakcup" "$(<"$T/said")"
	code 0 $command backup --since 2999-01-01
	told "no events of backup since that time"
	same "a known name" "" "$("$LOKT" $command backup 2>&1 >/dev/null)"

	code 0 $command --since yesterday 7
	told "no events of 7"
	code 0 $command ago --since 1h
	told "no events of ago"
done

# ---- a lock in the log keeps its name ----
code 0 guard ago -- true
same "the lock ago" "ago ago" "$("$LOKT" audit --since 1h ago --json | jq -r .name | xargs)"
same "in stats" ago "$("$LOKT" stats --since 1h ago --json | jq -r '.names[].name')"

# ---- dates and zones ----
# means STAMP WORD…: stats reads the words as this moment.
means() {
	same "--since ${*:2}" "$1.000Z" "$("$LOKT" stats --json --since "${@:2}" | jq -r .since)"
}
export TZ=CET-1CEST,M3.5.0,M10.5.0/3
means 2025-01-28T19:15:12 2025-01-28 20:15:12 CET
means 2025-01-28T20:15:12 2025-01-28 20:15:12 UTC
means 2025-10-26T00:30:00 2025-10-26 02:30:00 CEST # this hour comes twice
means 2025-10-26T01:30:00 2025-10-26 02:30:00 CET
means 2025-07-01T10:00:00 2025-07-01 12:00
means 2025-01-27T23:00:00 20250128
means 2025-01-28T02:00:00 20250128 03:00
means 2025-01-28T02:00:00 20250128T0300
means 2025-01-28T02:00:00 202501280300
means 2025-01-28T19:15:12 20250128201512
means 2025-01-28T20:15:12 20250128T201512Z
means 2024-02-28T23:00:00 2024-02-29
means 2025-01-28T20:15:12 @1738095312
same "a number of seconds" 240 "$("$LOKT" stats --json --since 20736000 | jq '[.now, .since | .[:19] + "Z" | fromdate] | (.[0] - .[1]) / 86400 | round')"
for seconds in 20000000 10002000; do
	code 0 stats --since $seconds
done
export TZ='<+05>-5'
means 2025-01-28T15:15:12 2025-01-28 20:15:12 +05
export TZ='<-03>3'
means 2025-01-28T23:15:12 2025-01-28 20:15:12 -03
code 64 audit -03
told "no flag"
export TZ=UTC
for days in 1 5; do
	day=$(date -d "$days days ago" +%F)
	means "${day}T00:00:00" "$(LC_ALL=C date -d "$day" +%A)"
done
day=$(date -d "3 days ago" +%F)
means "${day}T18:00:00" "$(LC_ALL=C date -d "$day" +%a)" 18:00
for days in 2 300; do
	day=$(date -d "$days days ago" +%F)
	means "${day}T03:10:00" "${day#*-}" 03:10
done
