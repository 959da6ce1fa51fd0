#!/usr/bin/env bash
# suites: checked first
# Checks that --overdue-after of guard and lock sets a watch on the job even if the lock is refused, and that a problem
# with the watch never makes the job fail.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
export LOKT_MOUNT=$M
. "$lib_tree/tests/harness/terminal.sh" || exit 1

lokt_start max_jobs=9/9

# watched NAME MS
watched() {
	same "the watch of $1" "$2" "$(jq '.jobs[0].watch.overdue_ms' "$M/jobs/$1")"
}

silent() {
	same "nothing is printed" "" "$(<"$T/said")"
}

# ---- each kind of request ----
code 0 guard free --overdue-after 400d -- true
silent
watched free $((400 * 86400000))
code 0 guard free -- true
watched free $((400 * 86400000))
code 0 guard a+b --grace 1m --overdue-after 1h -- true
watched a 3600000
watched b 3600000
hold holder busy
code 0 guard busy -n -q -E 0 --overdue-after 2h -- false
silent
watched busy 7200000
code 2 lock busy --overdue-after 3h
watched busy 10800000
code 1 guard busy --slots 2 --overdue-after 4h -- true
watched busy 14400000
let_go "$holder"

# ---- a lease tells its outcome only with --exit ----
code 0 lock lease 1h
code 0 lock lease 1h --reenter -q --overdue-after 1h
silent
watched lease 3600000
code 0 unlock lease
code 0 lock lease -q --overdue-after 1h
told "the last run ended without an exit code"
code 0 unlock lease --exit 0
code 0 lock lease -q --overdue-after 1h
silent

# ---- what is refused ----
code 64 guard other -F --overdue-after 1h -- true
told "--overdue-after needs"
printf -v long %0120d 0
code 64 guard "a$long+b$long" -q --overdue-after 1h -- touch ran
told "limited to 255 bytes"
refute "a job ran without its watch" test -e ran
code 64 lock "a$long+b$long" --overdue-after 1h
code 0 guard "a$long+b$long" -- true
code 64 guard other --overdue-after 401d -- true
told "up to 400 days"
code 64 lock other --overdue-after 0
refute "a refused line sets no watch" test -e "$M/jobs/other"

# ---- a terminal learns of a new watch, once ----
shows 140x20 bash -c '"$0" guard new --overdue-after 26h -- true && "$0" guard new --overdue-after 26h -- true &&
	"$0" guard quiet -q --overdue-after 26h -- true && "$0" lock leased --owner me --overdue-after 1h' "$LOKT"
sees '^code 0'
same "the notices" "lokt: now watching new, so lokt jobs will report it if it ever fails, or goes 26 h without a success
lokt: to stop watching it: lokt jobs --forget new
lokt: now watching leased, so lokt jobs will report it if it ever fails, or goes 1 h without a success
lokt: to record a success, release the lease with: lokt unlock leased --exit 0 --owner me
lokt: to stop watching it: lokt jobs --forget leased" "$(screen | grep ^lokt:)"

# ---- a terminal learns whether a command is a run, if it lacks the job's watch or changes it ----
code 0 guard new -- true
silent
shows 140x20 bash -c '"$0" guard new -- echo lacks && "$0" guard other+new --overdue-after 8d -q -- true &&
	"$0" guard new --overdue-after 26h -- echo changes && "$0" jobs --forget other >/dev/null &&
	"$0" guard other -- true && "$0" guard new -q -- true &&
	"$0" lock new --owner me >/dev/null && "$0" guard new --owner me --under-lease -- true' "$LOKT"
sees '^code 0'
same "the hints" "lokt: new is a watched job; without --overdue-after this command only uses its lock, and is no run of the job
lacks
lokt: changing the watch of new from 8 d to 26 h
lokt: new is a watched job, so the result of this command is recorded as a run of that job; give any other job its own name
changes" "$(screen | grep -E '^(lokt:|lacks|changes)')"

# ---- the job runs without its watch ----
code 7 guard ninth+tenth -q --overdue-after 1h -- sh -c 'exit 7'
told "tenth: --overdue-after has no effect: the mount has no room"
refute "only the name without a watch has a warning" grep ninth "$T/said"
watched ninth 3600000
