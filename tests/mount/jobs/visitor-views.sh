#!/usr/bin/env bash
# suites: checked first
# A hold that only uses the lock of a watched job is no run of it in lokt last, jobs, the chart or stats.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M

# lane NAME: prints the summary of the job's lane in the chart.
lane() {
	"$LOKT" jobs --html "$1" | sed -n 's/.*role="img"><title>\(.*\)<.title>.*/\1/p'
}

# row NAME: prints the lock's grants, its failed runs and the exit code of its last run, according to stats.
row() {
	"$LOKT" stats "$1" --json | jq -c '.names[0] | [.grants, .failed, .last.exit]'
}

# ---- a restore does not clear a failed backup, but it is a run of its other names ----
code 1 guard backup --overdue-after 1h -- false
code 0 guard backup+disk --owner restore -- true
code 2 last backup
code 2 last backup --user "$UID"
code 2 last backup --within 1h
code 0 last backup --owner restore
code 0 last disk
same "the chart of the job" "1 failed" "$(lane backup)"
same "the chart of the other name" "1 ok" "$(lane disk)"
code 0 stats backup
told "exit 0, not the job"
same "the row of stats" "[2,1,1]" "$(row backup)"
same "the row of the other name" "[1,0,0]" "$(row disk)"

# ---- nor does it fail a good one, or look like its run ----
code 0 guard backup --overdue-after 1h -- true
code 1 guard backup -- false
hold visitor backup
code 2 guard backup --try -- true
code 0 last backup
refute "last shows a running job" grep running said
code 0 jobs backup
refute "jobs shows a running job" grep running said
same "the chart" "1 ok, 1 failed" "$(lane backup)"
same "the row of stats" "[5,1,0]" "$(row backup)"
let_go "$visitor"

# ---- a declared watch counts every run ----
code 0 declare backup --everyone --overdue-after 1h
code 1 guard backup -- false
code 2 last backup
code 0 guard backup -- true
code 0 last backup
