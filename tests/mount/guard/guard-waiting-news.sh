#!/usr/bin/env bash
# suites: checked long
# On a terminal a waiter says how many wait ahead. The first three in the foreground repeat their notice when the holder changes.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/terminal.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M

# waiters_are COUNT: so many wait for the lock.
waiters_are() {
	[ "$(status rig '.waiters | length')" = "$1" ]
}

# joins WINDOW SHELL-LINE: a new terminal runs the line, in which $0 is lokt, and the queue grows by one.
joins() {
	local count
	count=$(status rig '.waiters | length')
	tm new-session -d -s "$1" -x 200 -y 20 env "LOKT_MOUNT=$M" bash -c "$2; exec sleep 300" "$LOKT"
	wait_until 10 waiters_are $((count + 1)) || fail "$1 does not wait"
}

# notices WINDOW: prints what lokt has said there, without the holder's details.
notices() {
	tm capture-pane -p -J -t "$1" | sed -n 's/ *$//; s/^lokt: \(.*\) (.*)/\1/p'
}

# has_told WINDOW COUNT: there are at least so many notices.
has_told() {
	[ "$(notices "$1" | wc -l)" -ge "$2" ]
}

hold alpha rig@owner=alpha
queue beta rig@owner=beta
# shellcheck disable=SC2016 # for the shells in the terminals
{
	joins background 'set -m; "$0" guard rig -- true & wait'
	joins second '"$0" guard rig -- true'
	joins third '"$0" lock rig --wait'
	joins fourth '"$0" guard rig -- true'
	joins quiet '"$0" guard rig -q -- true'
}
"$LOKT" guard rig -- true 2>mail &
mailed=$!
for window in background second third fourth; do
	wait_until 10 has_told $window 1 || fail "$window says nothing"
done
wait_until 10 test -s mail || fail "a waiter without a terminal says nothing"

let_go "${alpha:?}"
granted "${beta:?}"
for window in second third; do
	wait_until 60 has_told $window 2 || fail "$window does not tell of the new holder: $(notices $window)"
done
same "the notices of guard" "rig is held by alpha; waiting, with 2 ahead of you
rig is held by beta; waiting, with 1 ahead of you" "$(notices second)"
same "the notices of lock" "rig is held by alpha; waiting, with 3 ahead of you
rig is held by beta; waiting, with 2 ahead of you" "$(notices third)"

# A later waiter's second notice comes after the next look of each earlier one.
tm kill-session -t third
wait_until 10 waiters_are 5 || fail "a waiter outlives its terminal"
same "the notices of the fourth" "rig is held by alpha; waiting, with 4 ahead of you" "$(notices fourth | head -n 1)"
wait_until 60 has_told fourth 2 || fail "a waiter that has moved up does not tell of the new holder"
same "its second notice" "rig is held by beta; waiting, with 2 ahead of you" "$(notices fourth | tail -n +2)"
same "the notices in the background" "rig is held by alpha; waiting, with 1 ahead of you" "$(notices background)"
same "the notices with -q" "" "$(notices quiet)"
same "the notices without a terminal" "lokt: rig is held by alpha; waiting" "$(sed -n '/^lokt: /s/ (.*)//p' mail)"
die TERM $mailed

# ---- in another pid namespace the waiter cannot find itself ----
if unshare --pid --fork true 2>/dev/null; then
	# shellcheck disable=SC2016 # for the shell in the terminal
	joins container 'unshare --pid --fork --kill-child "$0" guard rig -- true'
	wait_until 10 has_told container 1 || fail "a waiter in a container says nothing"
	same "its notice" "rig is held by beta; waiting" "$(notices container)"
fi
