#!/usr/bin/env bash
# suites: checked first
# lokt stats on hand-written logs with gaps, clock steps, and more names than it lists. A directory stands in for the
# mount.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

export LOKT_MOUNT=$M TZ=UTC
unset COLUMNS

# line SEQ MINUTE EVENT MEMBERS
line() {
	echo "{\"seq\":$1,\"ts\":\"2026-01-28T20:$2:00.000Z\",\"event\":\"$3\",$4,\"prev\":\"\",\"h\":\"h$1\"}"
}
# stats FILTER [ARG…]: what the filter makes of the JSON, on one line.
stats() {
	"$LOKT" stats --json "${@:2}" | command jq -r "[$1] | map(tostring) | join(\" \")"
}

x='"name":"x","owner":"ada"'
{
	line 10 00 checkpoint "\"holds\":[{$x,\"token\":1}]"
	line 11 01 stale-break "$x,\"token\":1,\"held_ms\":120000"
	line 12 02 acquire "$x,\"token\":2,\"waited_ms\":60000" # its end is in the gap
	line 20 10 deny "$x,\"reason\":\"held\",\"cooldown\":2"
	line 21 11 deny "$x,\"reason\":\"held\",\"cooldown\":2,\"count\":4"
	line 22 12 acquire "$x,\"host\":\"web\",\"host_id\":3,\"token\":5,\"waited_ms\":0"
	line 23 13 checkpoint "\"holds\":[{$x,\"token\":5}]"
	line 24 05 release "$x,\"token\":5,\"held_ms\":180000,\"exit\":3" # the clock was set back
	line 25 20 acquire "$x,\"token\":6,\"waited_ms\":0"               # after the status
} >"$M/audit.jsonl"
echo '{"version":1,"now":"2026-01-28T20:15:00.000Z","log":{"seq":24,"h":"h24"},
	"locks":[{"name":"old","holders":[{"token":1,"age_ms":7200000,"acquired_ts":"2026-01-28T18:15:00.000Z"}]}]}' >"$M/status.json"

same "the figures" "2 5 5 1 2 1 180000" \
	"$(stats '.names[] | .grants, .refusals, .refused.cooldown, .failures, .hold.count, .ended.expired, .hold.max_ms' x)"
same "the history" "10 1 2026-01-28T20:10:00.000Z" "$(stats '.history | .first_seq, .gaps, .complete_since')"
same "a hold that is older than the log" "0 held 7200000" "$(stats '.names[] | .grants, .last.state, .hold.oldest_ms' old)"
same "since" "1 4" "$(stats '.names[] | .grants, .refusals' x --since 2026-01-28T20:10:30Z)"
code 0 stats x
same "the picture" "$(
	cat <<'END'
                            ---- WAIT ----  ---- HOLD ----  - LAST RUN -
NAME GRANTS REFUSED FAILED   P50  P95  MAX   P50  P95  MAX   AGO OUTCOME
x         2       5      1   0ms  60s  60s  2.0m 3.0m 3.0m  3.0m exit 3

ASKED     WHO                                     WAIT HOLD  OUTCOME
19:59:00  ada     |########                     |    - 2.0m  expired
20:01:00  ada     |        ....?                |  60s    -  unknown
20:10:00  ada     |             xx              |    -    -  5 refused: cooldown
20:12:00  ada@web |               ############# |  0ms 3.0m  exit 3

. waited  # held  x refused  ? end unknown
A column is 13 s; idle time is left out.
ada waited longest: 60s from 2026-01-28 20:01:00 (granted).
The log begins at 2026-01-28 20:00:00 UTC and has 1 gap.
The history is complete since 2026-01-28 20:10:00 UTC.
END
)" "$(<"$T/said")"

echo 'no line' >"$T/log" && sed -i "6r $T/log" "$M/audit.jsonl"
same "a damaged line is a gap" 2 "$(stats .history.gaps)"

# ---- entries are in the order of asking, also after the clock was set back ----
echo '{"version":1}' >"$M/status.json"
{
	line 1 30 deny '"name":"x","owner":"second","reason":"held"'
	line 2 31 acquire '"name":"x","owner":"first","token":1,"waited_ms":120000'
	line 3 10 acquire '"name":"x","owner":"third","token":2,"waited_ms":0'
} >"$M/audit.jsonl"
same "the order" "first second third" "$(stats '.timeline[].owner' x)"

# ---- the longest wait is named, although it was cancelled and has left the timeline ----
{
	line 1 30 deny '"name":"x","owner":"bob","uid":7,"reason":"cancelled","waited_ms":600000'
	for i in $(seq 2 20); do line "$i" 40 acquire "$x,\"token\":$i,\"waited_ms\":$i"; done
} >"$M/audit.jsonl"
code 0 stats x
told "bob waited longest: 10m from 2026-01-28 20:20:00 (cancelled)."
same "the longest wait" "bob 7 600000 cancelled" "$(stats '.longest_wait | .owner, .uid, .waited_ms, .reason' x)"
same "the longest wait since a time" "ada 20" "$(stats '.longest_wait | .owner, .waited_ms' x --since 2026-01-28T20:35Z)"

# ---- the name with the most waiting is dropped early, comes back, and is still counted exactly ----
awk -v form="$(line %d 00 acquire '"name":"%s","token":%d,"waited_ms":%d')" 'BEGIN {
	for (i = 1; i <= 12000; i++)
		printf form "\n", i, i == 1 || i == 12000 ? "late" : "n" i, i, i == 1 ? 0 : i, i
}' >"$M/audit.jsonl"
same "many names" "late 2 12000 true" \
	"$(stats '.names[0].name, .names[0].grants, ([.names[].grants, .others.grants] | add), (.names | length) <= 10000')"
