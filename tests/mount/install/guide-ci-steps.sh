#!/usr/bin/env bash
# suites: once
# Follows the guide's lock across CI steps, with its short lease. The lease lasts as long as the work, even after a cancel,
# and expires after a crash. A pipeline whose lease has expired runs no further step.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start
mkdir bin
ln -s "$LOKT" bin/lokt
export LOKT_MOUNT=$M PATH=$T/bin:$PATH
printf '#!/bin/sh\necho "$BUILD_ID" >>ran\nwhile [ -e "gate.$BUILD_ID" ]; do sleep 0.05; done\n' | install /dev/stdin deploy.sh

"$MANUAL" text "$lib_tree/tools/docs/README.md" 'A lock across CI steps' >section
check "the guide shortens the lease" grep -q 'shorten 30m to 2m' section
check "the guide skips the last step after a cancel" grep -q 'Skip the last step after a cancel' section
grep '^lokt lock staging' section | sed 's/ 30m / 2m /' >first
sed 's/ 2m / 5s /' first >first-brief # for the lease whose expiry the test awaits
"$MANUAL" text "$lib_tree/tools/docs/README.md" 'Using guard inside a step' | grep -E '^lokt (renew|guard) staging' >middle
grep '^lokt unlock staging' section >last

# step PIPELINE FILE: runs one step as a runner does, in a strict shell of its own.
step() {
	BUILD_ID=$1 sh -eu "$2"
}

# So many renewals take the guard longer than one TTL.
is_renewed() {
	(($(status staging .holder.renewals) > 5))
}

# The runner cancels the first pipeline by killing the step's shell, and the work continues.
touch gate.1
check "the first step" step 1 first-brief
BUILD_ID=1 setsid sh -eu middle &
runner=$!
wait_until 10 test -s ran || fail "the work does not start"
step 2 first &
second=$!
kill $runner
wait_until 30 is_renewed || fail "the lease is not renewed"
same "the holder beside the cancelled work" ci-1 "$(status staging .holder.owner)"

# Then all its processes crash, and no last step runs.
kill -KILL -- -$runner
wait_until 30 lib_dead $second || fail "the lease outlasts the crash"
wait $second || fail "the second pipeline does not get the lock"
refute "a step after the lease has expired" step 1 middle
check "a step of the second pipeline" step 2 middle
RESULT=0 check "its last step" step 2 last
check "the lock is free" state_is staging free

# The renew line stops a late step even if the lock is free.
refute "a late step on a free lock" step 1 middle
same "the work that has run" "1 2" "$(xargs <ran)"
