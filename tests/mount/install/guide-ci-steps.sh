#!/usr/bin/env bash
# suites: once
# Follows the guide's lock across CI steps, as GitHub runs it. The lease lasts as long as the work, even after a step's
# timeout, and expires after a crash. A pipeline whose lease has expired runs no further step.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start
mkdir bin
ln -s "$LOKT" bin/lokt
export LOKT_MOUNT=$M PATH=$T/bin:$PATH
printf '#!/bin/sh\necho "$BUILD_ID" >>ran\nwhile [ -e "gate.$BUILD_ID" ]; do sleep 0.05; done\n' | install /dev/stdin deploy.sh
cp deploy.sh test.sh

"$MANUAL" block README runs-on >pipeline || fail "the guide has no pipeline"
refute "a step runs after a failure" grep -w if: pipeline
mapfile -d '' steps < <(sed -n '/- run:/,$ { s/^ *- run: |\?/\x00/; p }' pipeline | tail -c +2)
same "the steps" 4 ${#steps[@]}
echo "${steps[0]}" >first
sed 's/ 2m / 5s /' first >first-brief # for the lease whose expiry the test awaits
echo "${steps[1]}" >middle
echo "${steps[2]/20m/1s}" >hanging
echo "${steps[3]}" >last

# step PIPELINE FILE: runs one step as a runner does, in a strict shell of its own.
step() {
	BUILD_ID=$1 LOKT_OWNER=ci-$1 bash -e "$2"
}

# So many renewals take the guard longer than one TTL.
is_renewed() {
	(($(status staging .holder.renewals) > 5))
}

# At a timeout the runner kills the step's shell, and the work continues.
touch gate.1
check "the first step" step 1 first-brief
BUILD_ID=1 LOKT_OWNER=ci-1 setsid bash -ec "$(<middle); exit" &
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
check "its last step" step 2 last
check "the lock is free" state_is staging free

# The renew line stops a late step even if the lock is free.
refute "a late step on a free lock" step 1 middle
same "the work that has run" "1 2" "$(xargs <ran)"

# In GitLab all steps are lines of one script, which must stop there.
cat middle - <<<'echo promoted >>ran' >script
refute "a late script" step 1 script
same "the work of that script" "1 2" "$(xargs <ran)"

# Each job of a matrix has its own label.
check "the label of a matrix" grep -F 'strategy.job-index' pipeline
check "GitLab's label" grep -F 'LOKT_OWNER=ci-$CI_JOB_ID' <("$MANUAL" block lokt-containers.7 '[[runners]]')

# Work that hangs is killed, and its lease then expires without a last step.
touch gate.3
check "the third pipeline" step 3 first-brief
step 3 hanging 2>/dev/null
same "the exit code of a step that hangs" 124 $?
check "the next pipeline" step 4 first

# Without its label, a step runs no work.
: >ran
refute "a step without LOKT_OWNER" bash -e middle
same "its work" "" "$(<ran)"
