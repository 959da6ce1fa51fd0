#!/usr/bin/env bash
# suites: checked first
# guard on a read-only view of the mount, as in a service with ProtectSystem=strict.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
need unshare
unshare -m true 2>/dev/null || skip "no mount namespace can be made"

# shellcheck disable=SC2119 # no options
lokt_start
export LOKT_MOUNT=$M
# shellcheck disable=SC2016 # the inner shell expands it
inside() { unshare -m sh -c 'mount -i -o remount,bind,ro "$LOKT_MOUNT" && exec "$@"' - "$@"; }

check "a job runs" inside "$LOKT" guard plain -n -- "$LOKT" exists plain
# shellcheck disable=SC2016
check "its TTL is renewed" inside "$LOKT" guard long --ttl 3s -- sh -c \
	'until [ "$(grep -c "\"event\":\"renew\"" "$LOKT_MOUNT/audit.jsonl")" -ge 3 ]; do sleep 0.2; done'
check "a reason is given" inside "$LOKT" guard told --reason "in a sandbox" -- grep -q "in a sandbox" "$M/status/told.json"
check "a job renews by name" inside "$LOKT" guard named --ttl 1m -- "$LOKT" renew named --ttl 1h
# shellcheck disable=SC2016
check "a watch is set and read" inside sh -c ': <"$LOKT_MOUNT/locks/watched@overdue=1h" && grep 3600000 "$LOKT_MOUNT/jobs/watched"'
refute "a job is forgotten" inside rm "$M/jobs/watched"
inside "$LOKT" lock lease 1m 2>"$T/said" && fail "a lease is taken"
told "make $M writable"
# An agent inherits the variable from its terminal's service.
SYSTEMD_EXEC_PID=$$ inside "$LOKT" lock lease 1m 2>"$T/said" && fail "a lease is taken"
refute "a sandbox's advice speaks of systemd" grep systemd "$T/said"
check "prime explains the refusal" grep -q 'mount is read-only here.*sandbox' <("$LOKT" prime)
# shellcheck disable=SC2016
inside sh -c 'SYSTEMD_EXEC_PID=$$ exec "$LOKT" export' 2>"$T/said" && fail "an export is made"
told "ReadWritePaths=$M"
inside "$LOKT" doctor >"$T/said"
check "doctor: $(<"$T/said")" grep -q "^warn *rights .*read-only here.*make $M writable" "$T/said"
refute "doctor promises rights" grep "break and freeze" "$T/said"
# shellcheck disable=SC2016
inside sh -c 'SYSTEMD_EXEC_PID=$$ exec "$LOKT" doctor' >"$T/said"
told "ReadWritePaths=$M"
check "a write renews as before" "$LOKT" guard outside --ttl 1m -- "$LOKT" renew outside
