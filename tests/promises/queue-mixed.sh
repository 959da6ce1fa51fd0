#!/usr/bin/env bash
# A host of the last release and one of this build show and steer each other's waiters. Their order and reasons survive the upgrade.
# shellcheck disable=SC2154 # hold and queue set their variables
. "$(dirname "$0")/../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1

# guard_waits VAR COUNT ARG…: starts this build's guard, which waits for db as one of so many.
guard_waits() {
	"$NEW/lokt" guard db "${@:3}" 2>"$T/$1.err" &
	printf -v "$1" %s $!
	wait_until 10 jq -e ".waiters | length == $2" "$M/status/db.json" || fail "guard does not wait: $(<"$T/$1.err")"
}

etcd_start 1 --unsafe-no-fsync
host_start early session_ttl=1m
hold holder db
guard_waits first 1 -q -- true
guard_waits second 2 --reason "on an old daemon" -- true

LOKTFS=$NEW/loktfs host_start late session_ttl=1m
code 0 declare db --everyone --fair
queue file db@reason=thesis
guard_waits urgent 4 --reason urgent -- true
same "the reasons of the waiters" '[null,"on an old daemon","thesis","urgent"]' "$(status db '[.waiters[].reason]' -c)"
code 0 queue db --cancel "$(status db ".waiters[] | select(.pid == $first) | \"\(.host_id):\(.pid)\"" -r)"
wait "$first"
same "the cancelled guard" 2 $?
check "it names the user: $(<first.err)" grep -q "$(id -un) has cancelled" first.err

on early
catch_up early
code 0 queue db
told 'reason "urgent"'
code 3 queue db --first "$urgent"
word=$(grep -oP -- '--first \K\d+:\d+' said)
code 0 queue db --first "$word"
upgrade
rules_awaited
same "the waiters" "[[$urgent,\"urgent\"],[$second,\"on an old daemon\"],[$file,\"thesis\"]]" \
	"$(status db '[.waiters[] | [.pid, .reason]]' -c)"

let_go "$holder"
wait "$urgent" || fail "the urgent job fails: $(<urgent.err)"
wait "$second" || fail "the old host's job fails: $(<second.err)"
granted "$file"
on late
same "the reason of the hold" thesis "$(status db .holder.reason)"
let_go "$file"
