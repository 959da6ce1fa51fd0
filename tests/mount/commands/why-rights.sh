#!/usr/bin/env bash
# suites: checked first
# Checks that lokt why suggests only commands that the daemon allows the caller, and that a suggested break names a single
# hold.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1

others_ready
cp "$LOKT" "$T/bin/lokt"
admins=61200 web=61100
lokt_start allow_other,admins=$admins
export LOKT_MOUNT=$M PATH=$T/bin:$PATH
admin=$dave:$dave:$admins member=$bob:$bob:$web

# advises WHO NAME WORD WANTED: the advised commands with that word, joined by |.
advises() {
	same "the advice for $1 on $2" "$4" \
		"$(as "$1" lokt why "$2" --json | jq -r --arg word "$3" '[.advice[] | select(contains($word))] | join("|")')"
}

# ---- a member of admins= may take any name ----
code 0 declare closed --user "$ada"
advises "$admin" closed guard "lokt guard closed -- COMMAND"
advises "$carol" closed guard ""

# ---- a pass is offered to those who have it, and only if it opens every freeze ----
code 0 declare 'prod-*' --user "$ada" --group $web --everyone
code 0 declare prod-db --user "$carol"
code 0 freeze 'prod-*' 1h --label holidays
for who in "$admin" "$ada" "$member"; do
	advises "$who" prod-web ignore "lokt guard prod-web --ignore-freeze holidays -- COMMAND"
done
advises "$carol" prod-web ignore ""
advises "$carol" prod-db ignore ""
advises "$ada" prod-web unfreeze "" # the freeze also reaches prod-db
advises "$admin" prod-web unfreeze "lokt unfreeze 'prod-*' --label holidays"
code 0 freeze prod-web 1h
advises "$admin" prod-web ignore ""

# ---- --ack is offered to those who may use it, and --forget ends no colleague's watch ----
code 0 declare backup --user "$ada" --group $web --everyone
check "a watch" as "$carol" lokt guard backup --overdue-after 1ms -- true
is_overdue backup
for who in "$admin" "$ada" "$member" "$carol"; do
	advises "$who" backup ack\  "lokt jobs --ack backup"
done
advises "$dave" backup ack\  ""
advises "$member" backup forget ""
advises "$admin" backup forget "lokt jobs --forget backup"
check "another watch" as "$dave" lokt guard backup --overdue-after 1h -- true
advises "$member" backup ack\  "lokt jobs --ack backup --user $carol"
advises "$admin" backup forget ""
advises "$carol" backup forget "lokt jobs --forget backup"
