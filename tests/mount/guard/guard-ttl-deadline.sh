#!/usr/bin/env bash
# suites: checked
# A job whose TTL runs out is dead before the next holder begins, however long its --kill-after. It has not succeeded.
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

# The command has succeeded and left a child. The warden has no descriptor, so it misses the child's longer TTL. It gives up
# in an outage, and the child's end releases a hold that is still good.
mkfifo go
# shellcheck disable=SC2016 # the inner shell expands it
"$LOKT" guard left --ttl 4s -- sh -c '(: <go; echo renew 1h >&"$LOKT_FD"; exec ./work left) &' 2>left.err
: >go
works left
kill -STOP "$D"
wait_until 10 grep -q "its command was killed" left.err
kill -CONT "$D"
outcome_is left '[1,null]'
lokt_stop
