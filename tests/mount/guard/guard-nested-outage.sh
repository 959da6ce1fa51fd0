#!/usr/bin/env bash
# suites: checked
# A nested guard that is refused for a deadlock exits, even if the mount has gone before it can look for the hold above it.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start deadlock_timeout=2s
LOKT_MOUNT=$M "$LOKT" guard x -- sh -c '"$0" guard x -- true; echo $? >code' "$LOKT" 2>said &
wait_until 10 eval '[ "$(status x ".waiters | length")" = 1 ] || [ -s code ]' || fail "the inner guard does not ask"
check "a lazy unmount" fusermount3 -uz "$M"
wait_until 10 test -s code || fail "the inner guard waits for the mount: $(<said)"
same "its exit code" 2 "$(<code)"
