#!/usr/bin/env bash
# suites: once
# lokt top and the mosaic lift another user's freeze, and the hints of doctor and import say how.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1
. "$lib_tree/tests/harness/terminal.sh" || exit 1

others_ready
lokt_start allow_other,admins=4243
export LOKT_MOUNT=$M
PATH=${LOKT%/*}:$PATH

# frozen NAME: another admin freezes that name.
frozen() {
	check "ada's freeze" as "$ada:4243" sh -c "echo 1h >'$M/freezes/$1'"
}

thaws() {
	wait_until 10 test ! -e "$M/freezes/$1" || fail "$1 stays frozen"
}

# follows: the hint in the last output lifts the freeze of the whole mount.
follows() {
	check "the hint in: $(<said)" sh -c "$(grep -o 'lokt unfreeze .*' said)"
	thaws @all
}

frozen @all
"$LOKT" export >saved || fail "no export"
"$LOKT" doctor >said
follows
code 0 import saved
follows

frozen db
shows 100x30 "$LOKT" top --mount "$M"
sees '^ *db '
press u
sees 'unfreeze db'
press y
thaws db

frozen picture
shows 100x30 "$LOKT" demo mosaic --mount "$M" --dir "$T/picture" --name picture --workers 2 --chunk-delay 50ms
sees FROZEN
press u
thaws picture
press q
ended 130
