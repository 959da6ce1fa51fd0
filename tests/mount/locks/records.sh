#!/usr/bin/env bash
# suites: checked first
# The mount remembers the runs of jobs, and watches them: overdue=, jobs.json, jobs/NAME and the metrics.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1

lokt_start

# ---- runs ----

run bare
flock "$M/run/file" true
same "a hold without an outcome begins no record" "[] " "$(records) $(remembered)"
expect 'open ENOENT' "open:rd:$M/jobs/bare"
expect 'unlink ENOENT' "unlink:$M/jobs/bare"

begun=$(date -u +%FT%T.%3NZ)
run backup "exit 0"
run backup "signal 9"
run backup
run backup@owner=night "exit 3"
same "the runs" "$EUID sfuf 2 null false" "$(record backup '.uid, .runs, .failures, .watch, .trouble')"
ended=$(events '.name == "backup" and .event == "release"' | jq -sr '"\(.[0].ts) \(.[3] | "\(.ts) \(.token) \(.held_ms)")"')
same "the log's times" "$ended" "$(record backup '.last_success_ts, (.last | .ended_ts, .token, .held_ms)')"
same "the last run" "failed release 3 night $(jq -r .host "$M/status.json") true" \
	"$(record backup ".last | .result, .event, .exit, .owner, .host, .ended_ts >= \"$begun\"")"
same "jobs.json has the same" "$(records)" "$(jq -c .jobs "$M/jobs/backup")"
for ((i = 0; i < 13; i++)); do
	run backup "exit 0"
done
same "sixteen runs stay, and a success ends the failures" "fufsssssssssssss 0" "$(record backup '.runs, .failures')"

hold holder broken
rm "$L/broken@token=$(status broken .holder.token)"
let_go "$holder"
same "a hold that is lost" "f force-break" "$(record broken '.runs, .last.event')"

# ---- watches ----

run backup@overdue=400d "exit 0"
run backup
same "a request without the option leaves the watch" "34560000000 false false" \
	"$(record backup '.watch.overdue_ms, .watch.overdue, .trouble')"
run backup@overdue=400d "exit 1"
same "a failure is trouble" true "$(record backup .trouble)"
same "the same value is logged once" 1 "$(count '.event == "watch"')"
for spec in overdue=401d overdue=0 overdue; do
	expect 'open EINVAL' "open:rw:$L/odd@$spec"
	check "why names the option: $(<"$M/why")" grep -q ': .*overdue' "$M/why"
done

hold holder late
expect 'open EAGAIN' "open:rw:$L/late@overdue=1ms,try"
is_overdue late
same "a refused request sets a watch" " null true held" "$(record late '.runs, .last, .trouble, .watch.refusal')"
let_go "$holder"
echo 1h >"$M/freezes/late"
same "a freeze excuses it" "true true false" "$(record late '.watch.overdue, .watch.excused, .trouble')"
rm "$M/freezes/late"
run late@overdue=1ms "exit 1"
echo 1h >"$M/freezes/@all"
same "but no failure" "true true" "$(record late '.watch.excused, .trouble')"
rm "$M/freezes/@all"
run late@overdue=1h "exit 0"
same "a success ends the trouble" "false null" "$(record late '.trouble, .watch.changed_ts')"

# ---- leases and groups ----

: >"$M/leases/db+web@overdue=2h"
same "each name of a group is watched" "7200000 7200000" "$(record db .watch.overdue_ms) $(record web .watch.overdue_ms)"
rm "$M/leases/db+web@exit=4"
run web@overdue=2h "exit 0"
same "and has its own runs" "f 4 fs" "$(record db '.runs, .last.exit') $(record web .runs)"

# ---- the folder, and the metrics ----

same "the folder" "backup, broken, db, late, web" "$(remembered)"
gauges() {
	sed -nE "s/^lokt_job_$1\{.*name=\"([a-z]+)\",uid=\"$EUID\".*\} /\1=/p" "$M/metrics" | paste -sd' '
}
same "the trouble of watched jobs" "backup=1 db=1 late=0 web=0" "$(gauges trouble)"
success=$(date -d "$(record web .last_success_ts)" +%s.%3N)
[[ $(gauges success_timestamp_seconds) = *" db=0.000 "*" web=$success" ]] || fail "the successes: $(gauges success_timestamp_seconds)"

refute "a write to a record" eval 'echo x >>"$M/jobs/db"'
refute "a write to all" eval 'echo x >>"$M/jobs.json"'
refute "a new file" eval ': >"$M/jobs/new"'
expect 'open EINVAL' "open:rd:$M/jobs/db+web"
check "rm forgets a job" rm "$M/jobs/db"
check "and logs that" happened '.event == "job-forget" and .name == "db"'
run db
same "a run without an outcome does not bring it back" "backup, broken, late, web" "$(remembered)"
same "nor its gauge" "backup=1 late=0 web=0" "$(gauges trouble)"
