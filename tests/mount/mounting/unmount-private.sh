#!/usr/bin/env bash
# suites: checked
# Root cannot see the jobs of a user's private mount. `lokt unmount` sends root to the owner, and warns after --force.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

others_mount
cp "$LOKT" bin
name=$(id -un "$user")

user_mount_start() {
	check "the user's mount" as_user "$T/bin/loktfs" "$M"
	as_user cat "$M/status.json" | jq .daemon.pid >>"$T/daemons"
}

# Runs the command that root was advised, and prints its exit code.
advice_follow() {
	# shellcheck disable=SC2086 # the words of a command
	as_user ${advice#"sudo -u $name "} >/dev/null 2>&1
	echo $?
}

user_mount_start
as_user "$T/bin/lokt" guard --mount "$M" x -- sh -c 'while [ ! -e "$0" ]; do sleep 0.05; done' "$T/done" &
job=$!
wait_until 10 as_user "$T/bin/lokt" exists --mount "$M" x || fail "the job does not run"
LOKT=$T/bin/lokt code 2 unmount "$M"
told "have its owner unmount it: sudo -u $name "
advice=$(sed 's/.*unmount it: //' said)
same "the advice while the job runs" 2 "$(advice_follow)"
touch "$T/done"
wait $job || fail "the job has failed"
same "the advice afterwards" 0 "$(advice_follow)"

user_mount_start
code 0 unmount --force "$M"
told "any job of $name that holds one of its locks keeps running"
