#!/usr/bin/env bash
# suites: checked
# A host withdraws the lease of a waiter that has lost the right. After the refusal, that user cannot reenter it on another host.
# shellcheck disable=SC2086 # users are numbers
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/rights-lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
need python3

etcd_start 1 --unsafe-no-fsync
PYTHONPATH=$lib_tree/tests/speed python3 -B - "${ETCD_URLS[0]##*:}" >port <<'END' &
import signal, sys
from relay import Relay
print(Relay(int(sys.argv[1]), 0.4).port, flush=True)
signal.pause()
END
wait_until 10 test -s port || fail "the relay does not start"
ETCD_OPTIONS=etcd=127.0.0.1:$(<port) host_start far allow_other,session_ttl=2m
host_start near allow_other,session_ttl=2m

lease=leases/x@owner=job,ttl=1h,timeout=1m,reenter
declaration x 666
hold holder x
wait_as $ada first far/$lease
chmod 644 near/declared/x
let_go "$holder"
refused "$first" EACCES
ask_as $ada again "$LEASE:near/$lease"
refused "$again" EACCES
leaves_nothing x

# A second waiter with that label shares the first one's grant, so its refusal also waits for the withdrawal.
for host in far near; do
	declaration x 666
	hold holder x
	wait_as $ada first far/$lease
	wait_as $ada second $host/$lease
	chmod 644 near/declared/x
	let_go "$holder"
	wait_until 5 lib_opened "$second" || fail "the second waiter gets no answer"
	# EIO means that the lease was withdrawn before this waiter's host could answer.
	[[ $(said "$second") = 'open EIO '* ]] || refused "$second" EACCES
	# On a slow machine the second waiter is denied while it is still queued, and then has no withdrawal to wait for.
	! happened ".event == \"deny\" and .pid == $second" || refused "$first" EACCES
	ask_as $ada again "$LEASE:near/$lease"
	refused "$again" EACCES
	refused "$first" EACCES
	leaves_nothing x
done
