#!/usr/bin/env bash
# suites: checked first
# Checks that a successful command prints hints only to a terminal, since cron would mail any output.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1
need script

# hinted TEXT ARG…: lokt succeeds, and says TEXT on a terminal.
hinted() {
	script -qec "$LOKT ${*:2}" /dev/null </dev/null >"$T/said" || fail "lokt ${*:2} fails: $(<"$T/said")"
	told "$1"
}

# silent ARG…: lokt succeeds, and writes nothing to a standard error that is no terminal.
silent() {
	"$LOKT" "$@" >/dev/null 2>"$T/said" || fail "lokt $* fails: $(<"$T/said")"
	same "standard error of lokt $*" "" "$(<"$T/said")"
}

# hints TEXT ARG…: both, for a command that can be repeated.
hints() {
	silent "${@:2}"
	hinted "$@"
}

lokt_start "$(for_others)"
export LOKT_MOUNT=$M
cd "$T" || exit 1

code 0 guard db1 --overdue-after 1d -- true
hints "the nearest is db1" status db2
hints "the nearest is db1" last db2 --metrics
silent freeze db2 1h

touch prod-1
hints "only the name prod-1 is frozen" freeze prod-1 1h --label night

silent lock -n 101
hinted "leased the name '102', not a descriptor" lock -n 102

# ---- a freeze that lasts longer is news only if it is another user's ----
code 0 freeze @all 2h
hints "after that web is still frozen" freeze web 1h
code 0 unfreeze @all
if is_root; then
	others_ready
	cp "$LOKT" "$T/bin"
	check "another user's freeze" as "$ada" "$T/bin/lokt" guard app -- "$T/bin/lokt" freeze app 2h --label hers
	code 0 freeze app 1h
	told "after that app is still frozen"
fi

code 64 ack db1
told "lokt jobs --ack db1"

# ---- other hosts keep the watches of a cluster ----
on_cluster && exit 0
silent unmount
lokt_launch
hinted "this mount watched 1 job;" unmount

# A script also learns how to get a watch back.
lokt_forget
S=$T/other lokt_start
code 0 guard db1 --overdue-after 1d -- true
code 0 unmount
same "all that a script gets" "$M is unmounted; its watches come back with: lokt mount $M" "$(<said)"
