#!/usr/bin/env bash
# suites: checked first
# Checks that each user has a separate job record for a lock name. Another user cannot remove that record, clear its
# trouble with a successful run, or excuse the job with a freeze.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1

others_ready
gid=$(getent group staff | cut -d: -f3)
[ -n "$gid" ] || skip "there is no group staff here"
admin=$dave:$gid

lokt_start allow_other,admins=staff,max_jobs=2/4
run_as "$ada" backup@overdue=1h "exit 1"
run_as "$bob" backup "exit 0"
same "two records" "$ada f true $bob s false" "$(record backup '.uid, .runs, .trouble')"
same "one file" backup "$(remembered)"
same "anybody reads it" 2 "$(as "$carol" cat "$M/jobs/backup" | jq '.jobs | length')"

said=$(as "$carol" sh -c '"$1" "unlink:$2/jobs/backup"; cat "$2/why"' - "$TRY" "$M")
[[ $said = "unlink EPERM"*"jobs/backup: only the job's user, the mount's owner or an admin may forget it" ]] ||
	fail "a stranger's rm: $said"
expect_as "$bob" 'unlink OK' "unlink:$M/jobs/backup"
same "a user forgets only its own" "$ada" "$(record backup .uid)"
expect_as "$bob" 'unlink EPERM' "unlink:$M/jobs/backup"
for who in "$admin" 0; do
	run_as "$ada" backup "exit 0"
	run_as "$bob" backup "exit 0"
	expect_as "$who" 'unlink OK' "unlink:$M/jobs/backup"
	same "$who forgets all" "" "$(remembered)"
done

# excused_by WHO: prints whether a freeze of this user excuses the job `late`. A holder may freeze a name.
excused_by() {
	local holder
	hold_as "$1" holder late
	expect_as "$1" 'write OK' "open:wr+creat+trunc:$M/freezes/late" write:1h
	let_go "$holder"
	settled
	record late "select(.uid == $ada) | .watch.excused, .trouble"
	rm "$M/freezes/late@uid=$1"
}
run_as "$ada" late@overdue=1ms
is_overdue late
same "another user's freeze" "false true" "$(excused_by "$bob")"
same "the user's own" "true false" "$(excused_by "$ada")"
same "root's" "true false" "$(excused_by 0)"

run_as "$ada" a+a2@overdue=1h
run_as "$bob" b+b2@overdue=1h
run_as "$carol" c@overdue=1h
run root@overdue=1h
same "the limit of a user, and the total, which does not bind root" "a b b2 late root" \
	"$(jq -r '.jobs[] | select(.watch).name' "$M/jobs.json" | xargs)"
