#!/usr/bin/env bash
# suites: checked first
# A question that the log's last lines answer reads only those, and gets the answer that the whole log gives. A directory with
# copies of the mount's files is the reference, since no daemon tells lokt there which lines it may skip.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

need jq
[ -r /proc/self/io ] || skip "the kernel does not count the bytes that are read"
# clock SECONDS: the daemon's wall clock is so far off; see fault.c.
clock() {
	printf '%12d%12d%12d%12d\n' 0 0 0 "$1" 1<>"$T/fault"
}
# fill BYTES: other locks add at least so much to the log.
fill() {
	local size=$(($(stat -c %s "$M/audit.jsonl") + $1))
	while (($(stat -c %s "$M/audit.jsonl") < size)); do log_grow 2 500; done
}
# cheap ARG…: lokt reads less than a third of the log. A shell's counter includes the children that it has waited for.
cheap() {
	within "bytes read by lokt $*" 1 $(($(stat -c %s "$M/audit.jsonl") / 3)) \
		"$(bash -c '"$@" >/dev/null; sed -n "s/^rchar: //p" /proc/$$/io; exit' bash "$LOKT" "$@")"
}
# answers MOUNT SINCE: what audit and stats say, without the figures that change with the time.
answers() {
	"$LOKT" audit --mount "$1" --since "$2"
	for name in '' long backup; do
		"$LOKT" stats --mount "$1" --since "$2" --json $name |
			command jq -c '[.names[] | select(.name != "leader")], .timeline, .longest_wait'
	done
}
# whole WHAT SINCE: the answers are those of the whole log.
whole() {
	mkdir -p copy && cat "$M/status.json" >copy/status.json && cat "$M/audit.jsonl" >copy/audit.jsonl
	same "$1" "$(answers "$T/copy" "$2" 2>&1)" "$(answers "$M" "$2" 2>&1)"
}

clock -7200
with_library fault
lokt_start
export LOKT_MOUNT=$M
code 0 lock leader 1d
code 0 guard old -- true
code 0 guard failing -- true
fill 16000000
clock 0
code 1 guard failing -- false
code 0 guard backup --overdue-after 1h -- true

cheap last backup
cheap last backup --within 1 hour
cheap audit --since 10m ago
cheap stats --since 10m
cheap stats backup --since 10m
cheap jobs --html --since 10m
whole "recent lines" 10m
same "a run that is not recent" ok "$("$LOKT" last backup old --json | command jq -r '.names[1].verdict')"
code 2 last failing
told "last success"

# ---- a hold ends within the period, but by the job's record its command had succeeded before ----
fill 600000
code 0 guard lingering --owner ada -- sh -c 'sleep 600 >/dev/null 2>&1 & echo $! >stuck.pid'
kill "$(<stuck.pid)"
code 0 wait lingering
cat "$M/status.json" >copy/status.json && cat "$M/audit.jsonl" >copy/audit.jsonl
command jq -c --arg ts "$(date -ud '90 minutes ago' +%FT%T.000Z)" '.jobs[].last_success_ts = $ts' "$M/jobs.json" >copy/jobs.json
code 2 last lingering --within 1h --owner ada --mount "$T/copy"
rm copy/jobs.json

# ---- a hold that began long before its end was lost, which only its grant shows ----
clock -7200
hold holder long
fill 600000
clock -3600
code 0 guard backup -- true

# ---- the clock was set back, and many older lines follow a recent one ----
fill 600000
clock 0
code 0 unlock long --force
code 0 audit failing --since 10m
told "exit 1"
whole "lines before a step of the clock" 10m
clock 7200
hold holder long
fill 600000
clock 14400
code 0 unlock long --force
since=@$((EPOCHSECONDS + 10800))
whole "a hold whose grant is older" "$since"
same "it is a lost run" 1 "$("$LOKT" stats long --since "$since" --json | command jq '.names[0].failed')"

# ---- a new server learns the times from its first reader ----
lokt_die
code 0 audit failing --since 10m
told "exit 1"
cheap audit --since "$since"
whole "after a restart" 10m

# ---- a command has failed before the period, but a process that it left behind still has the lock ----
code 1 guard stuck -- sh -c 'sleep 600 >/dev/null 2>&1 & echo $! >stuck.pid; exit 1'
fill 600000
clock 18000
same "the outcome of a current hold" 1 "$("$LOKT" stats --since "@$((EPOCHSECONDS + 16200))" --json |
	command jq '.names[] | select(.name == "stuck").last.exit')"
kill "$(<stuck.pid)"
code 0 wait stuck

# ---- a gap in the period is told with the real beginning of the log ----
clock 21600
since=@$((EPOCHSECONDS + 19800))
code 0 guard damaged -- true
code 0 guard backup -- true
lokt_stop
sed -i '/"event":"acquire","name":"damaged"/s/damaged/Damaged/' "$(grep -rl '"name":"damaged"' "$S" | tail -n 1)"
lokt_start
code 0 stats
begins=$(grep 'The log begins' "$T/said") || fail "no gap is told: $(<"$T/said")"
code 0 stats --since "$since"
same "the log's beginning" "$begins" "$(grep 'The log begins' "$T/said")"
