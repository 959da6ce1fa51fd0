#!/usr/bin/env bash
# suites: checked
# Guards that hold and wait for named slots get through a restart of the daemon, and each still follows its own hold.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

# waiting COUNT: so many wait in the pool.
waiting() {
	[ "$(status board '.waiters | length')" = "$1" ]
}

lokt_start
export LOKT_MOUNT=$M
code 0 declare board --slots named --everyone
code 0 declare board.usb0 --everyone
code 0 declare board.usb1 --everyone
mkfifo go
# shellcheck disable=SC2016 # the job expands its own variables
guard board --grace 1m -- sh -c '(read -r _ <go; "$0" guard board.usb0 --reenter -- touch inner) & exec ./work board' "$LOKT"
guard board.usb1 --ttl 1m -- ./work board.usb1
"$LOKT" guard board -q -w 60 -- printenv LOKT_SLOT >slot &
waiter=$!
wait_until 5 waiting 1 || fail "nobody waits"

lokt_kill
echo >go
says board "cannot check the ancestor's hold"
lokt_start
check "an inner guard runs under the hold" wait_until 10 test -e inner
wait_until 10 waiting 1 || fail "the waiter has not come back"
check "the first job runs" runs board
code 0 unlock --force board.usb1
returns board.usb1 137
wait "$waiter" || fail "the waiter failed"
same "the waiter's slot" usb1 "$(<slot)"
check "the other job still runs" runs board
finish board

# A name below a numbered pool is no slot, so the outer guard is no reason to wait for a mount.
code 1 guard gpu --slots 2 --grace 1m -- timeout 20 "$LOKT" guard gpu.sync --reenter --try --mount "$T" -- true
told "is not a lokt mount"
