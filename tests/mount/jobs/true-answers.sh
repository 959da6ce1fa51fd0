#!/usr/bin/env bash
# suites: checked
# lokt last --within asks each watcher, a guard that may run under another hold can watch its job, and a stopped service has not failed.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

others_ready
cp "$LOKT" "$T/bin/lokt"
lokt_start allow_other
export LOKT_MOUNT=$M

# runs WHO COMMAND: the user runs the watched job `backup`.
runs() {
	as "$1" "$T/bin/lokt" guard backup --overdue-after 1h -- "$2"
}

# ---- --within ----
runs "$ada" false
code 0 guard backup -- true
code 2 last backup --within 1h
code 0 last backup --within 1h --user root
runs "$ada" true
code 0 last backup --within 1h
runs "$bob" false
code 0 guard other -- true
code 2 last backup other --within 1h --json
same "the verdicts" "overdue ok" "$(jq -r '[.names[].verdict] | join(" ")' said)"
runs "$bob" true
code 0 last backup --within 1h
code 0 guard backup -- setpriv --reuid "$carol" "$T/bin/lokt" guard backup --try -E 0 --overdue-after 1h -- true
code 3 last backup --within 1h
told "no ended run by $carol"
runs "$carol" false
code 0 declare backup --everyone --overdue-after 1h
code 0 last backup --within 1h

# ---- --overdue-after beside --reenter and --under-lease ----
for flag in reenter under-lease; do
	inner=(guard "$flag" "--$flag" --owner me --overdue-after 1h --)
	outer=(guard "$flag" -- "$LOKT")
	[ $flag = reenter ] || { code 0 lock "$flag" 1h --owner me && outer=(); }
	code 0 "${outer[@]}" "${inner[@]}" true
	told "--overdue-after has no effect"
	[ $flag = reenter ] || code 0 unlock "$flag" --owner me
	same "a watch from under another hold" false "$(jq --arg name $flag 'any(.jobs[]; .name == $name and .watch)' "$M/jobs.json")"
	code 1 "${inner[@]}" false
	code 2 jobs --trouble "$flag"
	[ $flag = reenter ] || code 0 lock "$flag" 1h --owner me
	code 0 "${outer[@]}" "${inner[@]}" true
	same "the warning for a watched job" "" "$(<said)"
done

# ---- a service that was stopped ----
# shellcheck disable=SC2016 # for that shell
stop=(sh -c 'kill $$')
code 143 guard service -- "${stop[@]}"
code 143 guard watched --overdue-after 1h -- "${stop[@]}"
same "the table" "service stopped watched failed" "$("$LOKT" jobs service watched | awk 'NR > 1 { print $1, $2 }' | sort | xargs)"
same "the JSON" failed "$("$LOKT" jobs service --json | jq -r '.jobs[0].state')"
code 0 jobs service --html
told "<b>stopped</b>"
code 2 last service
