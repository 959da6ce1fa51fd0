#!/usr/bin/env bash
# suites: checked first
# Checks that lokt jobs --ack clears a job's trouble without a successful run, and that the board never says "ok" when
# Lokt cannot know whether a job is healthy.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1
export LOKT_MOUNT=$M
me=$(id -un)

lokt_start

# row NAME: its row, without the ages.
row() {
	"$LOKT" jobs "$1" | sed -E '1d; s/ +/ /g; s/[0-9]+[smhd]\b/N/g'
}
# verdict NAME: the state, the cause and the trouble in JSON.
verdict() {
	"$LOKT" jobs "$1" --json | jq -c '.jobs[] | [.state, .cause, .trouble]'
}

# ---- an acknowledgement lasts until the next failure ----
code 1 guard billing --overdue-after 1h -- false
code 0 why billing
told "lokt jobs --ack billing"
code 0 jobs --ack billing
same "the answer" "acknowledged billing ($me)" "$(<said)"
code 0 jobs --trouble
code 2 last billing
same "the row" "billing acked x never acked by $me N ago; exit 1, N ago" "$(row billing)"
same "the JSON" '["failed",null,false]' "$(verdict billing)"
code 0 jobs --html
told '<title>No job in trouble, 1 acknowledged'
code 0 audit billing
check "the line of the log" grep -q "ack .* the trouble of " said
code 0 jobs --ack billing --user "$me"
same "a second time" "billing ($me) is not in trouble" "$(<said)"
code 1 guard billing --overdue-after 1h -- false
code 2 jobs --trouble
code 3 jobs --ack missing billing
code 0 jobs --trouble
code 3 jobs --ack billing --user 4242
told "remembers no job billing of 4242"
for flags in --ack '--ack b*' '--ack --forget billing' '--ack --json billing' '--user 0 billing' '--ack billing --user no:body'; do
	# shellcheck disable=SC2086 # several words
	(set -f && code 64 jobs $flags) || exit
done

# ---- a job hangs during a freeze ----
guard hung --overdue-after 1ms -- ./work hung
code 0 freeze hung 1h
code 2 jobs --trouble hung
told "still running after"
kill -KILL "$(<hung.pid)"

# ---- a directory stands in for a mount, with a run without an outcome and a clock that was set back ----
mkdir written && export LOKT_MOUNT=$T/written
echo '{"version":1,"now":"2026-01-28T12:00:00.000Z"}' >written/status.json
: >written/audit.jsonl
jq -cn '{now: "2026-01-28T12:00:00.000Z", jobs: [
	{name: "ahead", runs: "s", last_success_ts: "2026-01-31T12:00:00.000Z", last: {result: "ok"}, watch: {overdue: true}},
	{name: "silent", runs: "u", untold: true, last: {result: "untold", ended_ts: "2026-01-28T11:00:00.000Z"}}
	] | map(.trouble = true | .watch.overdue_ms = 7200000)}' >written/jobs.json
same "a success in the future" "ahead overdue . in N check the clock: last success is N ahead" "$(row ahead)"
same "its JSON" '["overdue","clock",true]' "$(verdict ahead)"
same "no outcome" "silent no outcome ? never ended without an exit code N ago" "$(row silent)"
same "its JSON" '["untold",null,true]' "$(verdict silent)"
code 0 top
told "silent is in trouble: ended without an exit code 1h ago"
told "ahead is in trouble: check the clock"

# ---- a mount that refuses every job gives no all-clear ----
sed -i 's/}$/,"log_writable":false}/' written/status.json
code 2 jobs --trouble
sed -i 's/"trouble":true/"trouble":false/g' written/jobs.json
code 3 jobs --trouble
told "no job can start: the mount cannot write its log"
code 0 jobs --html
told '<title>No job can start'
told '<p class="notice">no job can start'
