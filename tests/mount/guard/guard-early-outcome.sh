#!/usr/bin/env bash
# suites: checked
# If a command ends while its other processes keep the lock, guard logs the command's outcome at once. The board, lokt
# last and lokt stats must count that run only once.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1
export LOKT_MOUNT=$M

lokt_start

# early NAME: the exit codes and signals in the `outcome` lines of this name.
early() {
	events ".event == \"outcome\" and .name == \"$1\"" | jq -cs 'map(.exit // -.signal)'
}
# marks NAME: guard's mark in each grant of this name.
marks() {
	events ".event == \"acquire\" and .name == \"$1\"" | jq -cs 'map(.guard)'
}
# early_is NAME LIST: waits until those are the early outcomes.
early_is() {
	wait_until 10 eval "[ \"\$(early $1)\" = '$2' ]" || fail "the early outcomes of $1 are $(early "$1"), not $2"
}

# failed_once NAME: the record, last and stats have one failure, and agree on the state of its hold.
failed_once() {
	same "the record of $1" '["f",true]' "$(record "$1" '[.runs, .trouble]')"
	code 2 last "$1"
	told ": exit 3"
	code 0 stats "$1" --json
	same "the figures of $1" '[1,1,3,[3]]' "$(jq -c '[(.names[0] | .grants, .failed, .last.exit), [.timeline[].exit]]' said)"
	same "the hold of $1" "$(jq '.timeline[0].state' said)" "$("$LOKT" last "$1" --json | jq '.names[0].last.state')"
}

# fails NAME FLAG…: the command fails, and leaves a process with the descriptor.
fails() {
	guard "$@" --overdue-after 1h -- sh -c "./work $1 & exit 3"
	returns "$1" 3
	early_is "$1" '[3]'
	failed_once "$1"
	finish "$1"
	outcome_is "$1" '[3,null]'
	failed_once "$1"
}
fails plain
fails limited --max-time 1h
fails renewed --ttl 1h
fails graced --grace 1m
code 0 audit plain
check "the line of the log" grep -Eq 'outcome +plain .* exit 3 +held ' said

# ---- a command that is killed leaves its job the lock, also without a descriptor ----
guard killed --close -- sh -c './work killed & kill -KILL $$'
early_is killed '[-9]'
finish killed

# ---- a success counts at the end of the hold, but an old one keeps its date ----
for job in fresh:1h old:1ms; do
	name=${job%:*}
	guard "$name" --overdue-after "${job#*:}" -- sh -c "./work $name &"
	early_is "$name" '[0]'
	code 3 last "$name"
	finish "$name"
	code 0 last "$name" --json
	same "the date of $name" "$(record "$name" .last_success_ts)" "$(jq -r '.names[0].last_success_ts' said)"
done
same "the old success" "$(events '.event == "outcome" and .name == "old"' | jq -r .ts)" "$(record old .last_success_ts)"

# ---- there is no such line without leftovers, or under another's hold ----
code 3 guard none -- sh -c 'exit 3'
guard inner -- sh -c "'$LOKT' guard inner --reenter -- sh -c './work inner & exit 3'; exit 0"
early_is inner '[0]'
finish inner
code 0 lock leased 1h --owner ada
guard leased --under-lease --owner ada -- sh -c './work leased & exit 3'
returns leased 3
same "other early outcomes" '[][]' "$(early none)$(early leased)"
kill -KILL "$(<leased.pid)"

# ---- each grant has guard's mark ----
same "the mark" '[1]' "$(marks none)"
hold holder queued
"$LOKT" guard queued -q -- true &
wait_until 10 lib_waits $! queued || fail "guard does not wait"
let_go "${holder:?}"
wait $! || fail "the waiter fails"
same "the mark after a wait" '[null,1]' "$(marks queued)"

# ---- guard needs no write to the mount, and does not return before the line, since a container may end then ----
if unshare -mpf --mount-proc true 2>/dev/null; then
	mkdir view
	# shellcheck disable=SC2016 # the inner shell expands it
	unshare -mpf --mount-proc sh -c 'mount --bind "$LOKT_MOUNT" view && mount -o remount,bind,ro view &&
		"$0" guard boxed --mount view --max-time 1h --overdue-after 1h -- sh -c "sleep 100 & exit 3"; exit' "$LOKT"
	early_is boxed '[3]'
	wait_until 5 state_is boxed free || fail "the hold outlasts its container"
	failed_once boxed
fi

# ---- the rest is for a single host: -F has neither a mark nor an outcome ----
[ "$(jq 'has("cluster")' "$M/status.json")" = false ] || exit 0
guard bare -F -- sh -c './work bare & exit 3'
finish bare
same "the lines of -F" '[null][]' "$(marks bare)$(early bare)"

# ---- the next daemon learns of a command that has failed meanwhile ----
guard orphan --overdue-after 1h -- sh -c './work orphan & ./work command; exit 3'
works command
lokt_stop
kill -KILL "$(<command.pid)"
returns orphan 3
lokt_start
early_is orphan '[3]'
failed_once orphan
