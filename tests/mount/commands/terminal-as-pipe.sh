#!/usr/bin/env bash
# suites: checked first
# A script under `ssh -tt` or `docker exec -t` reads both outputs through one terminal. On one of 80 columns, --json prints no more
# than in a pipe, and the results of lock, unlock, freeze and unmount have as many lines.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
need script jq

PATH=$LOKT_BUILD:$PATH
export LOKT_MOUNT=$M SHELL=/bin/sh
name=production-database-migration owner=gitlab-runner-pipeline-1234567-job-7654321

# through pipe|terminal LINE: prints all that the shell line prints there. The line must succeed.
through() {
	if [ "$1" = pipe ]; then
		sh -c "$2" 2>&1
	else
		script -qec "stty cols 80 rows 24; $2" /dev/null
	fi </dev/null >"$T/said" || fail "$2 fails in a $1: $(<"$T/said")"
	tr -d '\r' <"$T/said"
}

# alike FILTER PREPARATION LINE: the filter makes the same of the line's output in a pipe and on a terminal.
alike() {
	local way
	for way in pipe terminal; do
		eval "$2" >/dev/null 2>&1 || fail "$2 fails"
		through $way "$3" | $1 >"$T/$way"
	done
	check "$3 prints something" grep -q '[^0]' "$T/pipe"
	same "$3 on a terminal" "$(<"$T/pipe")" "$(<"$T/terminal")"
}

# kinds: prints the type of each JSON value, and fails for any other text.
kinds() {
	command jq type || fail "not only JSON: $(<"$T/said")"
}

# json PREPARATION ARG…
json() {
	alike kinds "$1" "lokt ${*:2} --json"
}

# lines PREPARATION ARG…
lines() {
	alike 'wc -l' "$1" "lokt ${*:2} 2>/dev/null"
}

lokt_start
cd "$T" || exit 1
code 0 guard deploy-1 --overdue-after 1d -- true
leased="lokt lock $name 2h --owner $owner --reenter" freed="lokt unlock $name --force || :"

json "$leased" unlock $name --force
json 'hold holder db' unlock db --force
json "$leased" unlock $name --owner $owner
json "$leased" renew $name --owner $owner
json "$leased" exists $name
json 'lokt unlock 101 || :' lock -n 101
json 'lokt unlock backup --exit 0 || :' lock backup 1h --overdue-after 1d
json : why deploy-2
json : status deploy-2
json : last deploy-1
json : stats deploy-1
json : jobs
json 'touch prod-1' freeze prod-1 1h
json 'lokt freeze web 1h' unfreeze web
json 'lokt freeze "web-*" 2h' freeze web-1 1h

lines "$freed" lock $name 2h --owner $owner
lines "$leased" unlock $name --force
lines : freeze $name 1h --label $owner
lines "lokt unfreeze $name --label $owner; $freed; lokt guard $name --every 1h --owner $owner -- true" unlock $name --force
code 0 lock $name 2h --owner $owner
lines 'mounted || lokt_launch' unmount
