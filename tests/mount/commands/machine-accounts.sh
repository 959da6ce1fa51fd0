#!/usr/bin/env bash
# suites: checked first
# The harness hides the machine's accounts from Lokt, so a test passes even if the names and ids that it makes up exist.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

if [ -z "${LOKT_TEST_ACCOUNTS-}" ]; then
	own_mounts
	{ echo "bob:x:$bob:$bob::/:/bin/sh" && cat /etc/passwd; } >passwd
	{ echo "web:x:$bob:" && cat /etc/group; } >group
	for file in passwd group; do check "the test's $file" mount --bind $file /etc/$file; done
	LOKT_TEST_ACCOUNTS=1 check "a test on a machine with these accounts" bash "$lib_self"

	# These lists are this test's own, so Lokt sees them here.
	lokt_start
	code 0 declare x --user bob --group web
	lokt_stop
	exit
fi

others_ready
lokt_start allow_other
code 0 lock x --owner bob
code 2 lock x --owner other
told "by bob"
hold_as "$bob" holder y
same "the label of a user without a name" "$bob" "$(status y .holder.owner)"
let_go "${holder:?}"
code 1 declare z --user bob
told "there is no user 'bob'"
code 1 declare z --group web
told "there is no group 'web'"
