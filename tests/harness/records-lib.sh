# shellcheck shell=bash
# For tests of the records of jobs, through the files of the mount $M. Source lib.sh first.

# settled: the mount shows the ends of all holds that were closed on it.
settled() {
	expect 'open OK' "settle:$M" "open:rd:$L/settled@shared"
}

# run SPEC [OUTCOME]: one run, whose holder reports an outcome such as "exit 3".
run() {
	local said
	said=$("${lib_as[@]}" "$TRY" "open:rw:$L/$1" ${2:+"write:$2"} close "settle:$M") ||
		fail "$1 does not run: $said"
	settled
}

# run_as WHO SPEC [OUTCOME]: run, as WHO. It needs others.sh.
run_as() {
	local lib_as
	others_are "$1"
	run "${@:2}"
}

# record NAME FILTER: what the filter says of each record of this name, on one line.
record() {
	jq -rj "[.jobs[] | $2 | tostring] | join(\" \")" "$M/jobs/$1"
}

# records: all records, which are the same at any time if no watch becomes overdue.
records() {
	jq -c .jobs "$M/jobs.json"
}

# remembered: the names in jobs/, on one line.
remembered() {
	ls -m -w 0 "$M/jobs"
}

# is_overdue NAME: waits until this job is overdue.
is_overdue() {
	wait_until 5 grep -q '"overdue":true' "$M/jobs/$1" || fail "$1 is not overdue: $(<"$M/jobs/$1")"
}

# watches_set COUNT: asks for a watch on each of the jobs w1 to wCOUNT.
watches_set() {
	local i
	for ((i = 1; i <= $1; i++)); do
		: <"$L/w$i@overdue=1h" || fail "w$i does not run"
	done
	settled
}
