#!/usr/bin/env bash
# A cluster with a host of the last release refuses to change a waiter's place. After the upgrade any host can do that.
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
guard_waits old 1 --reason "on an old daemon" -- true
code 1 queue db --cancel "$old"
told "upgrade"

LOKTFS=$NEW/loktfs host_start late session_ttl=1m
queue file db@reason=thesis
same "the reasons of the waiters" '[null,null]' "$(status db '[.waiters[].reason]' -c)"
for command in "declare db --everyone --fair" "queue db --cancel $file" "queue db --first $file"; do
	# shellcheck disable=SC2086 # its words
	code 1 $command
	told "host early runs a loktfs that is too old"
done
let_go "$holder"
wait "$old" || fail "the old host's job fails: $(<old.err)"
granted "$file"
wait_until 10 jq -e '.holder.reason == "thesis"' "$M/status/db.json" || fail "the hold lacks its reason"

on early
catch_up early
guard_waits first 1 -q -- true
upgrade
on late
rules_awaited
code 0 declare db --everyone --fair
guard_waits second 2 --reason urgent -- true
on early
catch_up early
code 0 queue db
told 'reason "urgent"'
code 3 queue db --first "$second"
word=$(grep -oP -- '--first \K\d+:\d+' said)
code 0 queue db --first "$word"
same "the order" "[$second,$first]" "$(status db '[.waiters[].pid]' -c)"
on late
code 0 queue db --cancel "$(status db ".waiters[] | select(.pid == $first) | \"\(.host_id):\(.pid)\"" -r)"
wait "$first"
same "the cancelled guard" 2 $?
check "it names the user: $(<first.err)" grep -q "$(id -un) has cancelled" first.err
let_go "$file"
wait "$second" || fail "the urgent job fails: $(<second.err)"
