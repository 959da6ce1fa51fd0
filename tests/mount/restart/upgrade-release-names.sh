#!/usr/bin/env bash
# A release keeps each name that was looked up. After an upgrade the idle ones are freed, and their memory is returned.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1
. "$lib_tree/tests/harness/names-lib.sh" || exit 1

is_small() {
	(($(shared_kib) < 1500))
}

lokt_start
exec 9<>"$L/own@ttl=1h"
look_up 0 40000 3
refute "the release has a large table" is_small
upgrade
wait_until 20 is_small || fail "the shared memory still has $(shared_kib) KiB"
check "an open lock has its attributes" stat -L /dev/fd/9
check "an idle name can be locked" eval ': <"$L/order-0"'
lokt_die
check "the next server renews that lock" eval 'echo renew >&9'
exec 9>&-
lokt_stop
