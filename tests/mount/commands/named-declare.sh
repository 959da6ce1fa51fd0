#!/usr/bin/env bash
# suites: checked
# lokt declare says what a change means for a pool with named slots, and its advice works.
# shellcheck disable=SC2154 # hold sets its variable
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M PATH=${LOKT%/*}:$PATH

# follow WORDS: runs the command that follows these words in the last output.
follow() {
	local command
	command=$(sed -n "s/.*$1: //p" said)
	check "a command after '$1' in: $(<said)" test -n "$command"
	check "$command" sh -c "$command"
}

code 64 declare 'db*' --slots named --everyone
code 0 declare db.one --everyone
code 0 declare db.own --user 61001
code 0 guard db.migrate --overdue-after 1h -- true

hold holder db.migrate
code 2 declare db --slots named --everyone
told "db.migrate is in use, and would become a pool with named slots or a slot of one"
told "to empty db.migrate, run"
let_go "$holder"

code 0 declare db --slots named --everyone
told "the slots of db: db.one, db.own"
told "no slots of db: db.migrate;"
told "db.own is out of service"
follow "to put it into service"
same "the slots" '[null,null]' "$(status db '[.slot_states[].out]' -c)"
code 0 declare db --json
same "--json" true "$(jq '.declared[0].named' said)"

code 0 declare db.two --everyone
told "db.two is a slot of the pool db"
code 0 declare db.two.log --everyone
told "db.two.log is no slot of the pool db, because a slot's own name has no dot"
code 0 declare db.many --everyone --slots 2
told "because it is a pool itself"

hold holder db.two
code 0 declare db.two --remove
told "db.two is retired from the pool db;"
told "(pid $holder) keeps it"
for change in --remove '--slots none' '--slots 2'; do
	# shellcheck disable=SC2086 # words
	code 2 declare db $change
	told "db is in use, and would cease to be a pool"
done
let_go "$holder"
follow "to empty db, run"
code 0 declare db --slots none
told "db has no named slots any more"
