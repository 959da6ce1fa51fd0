#!/usr/bin/env bash
# A job whose TTL runs out is dead before the next holder begins, however long its --kill-after.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M

# A stopped guard renews nothing. The job has the last twentieth of the TTL to end.
guard stopped --ttl 12s --kill-after 1h -- ./deaf stopped
kill -STOP "${guards[stopped]}"
next stopped
kill -CONT "${guards[stopped]}"
returns stopped 137
says stopped "not renewed within 12 s"
lokt_stop
