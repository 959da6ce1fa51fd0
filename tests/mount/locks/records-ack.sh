#!/usr/bin/env bash
# suites: checked first
# Writing `ack` to a file in jobs/ ends the trouble of a job, and NAME@uid=N is the job of one user.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1

lokt_start
run backup@overdue=1h 'exit 3'

expect 'open EPERM' "open:wr+creat+trunc:$M/jobs/other"
expect 'open EPERM' "open:wr+creat+trunc:$M/jobs/backup@uid=$((EUID + 1))"
expect 'open EINVAL' "open:wr:$M/jobs/backup@uid=me"
echo ok >"$M/jobs/backup" && fail "another text is accepted"
check "why names the command" grep -q "write ack" "$M/why"
same "trouble until then" true "$(record backup .trouble)"

echo ack >"$M/jobs/backup" || fail "an ack is refused"
same "the record" "[false,1,$EUID]" "$(record backup '[.trouble, .failures, .watch.acked.uid]')"
echo ack >"$M/jobs/backup" || fail "an ack without trouble is refused"
same "one line" 1 "$(count ".event == \"ack\" and .job_uid == $EUID")"

run backup@overdue=1h 'exit 4'
same "the next failure" '[true,null]' "$(record backup '[.trouble, .watch.acked]')"
echo ack >"$M/jobs/backup@uid=$EUID" || fail "an ack for one user is refused"
same "its effect" false "$(record "backup@uid=$EUID" .trouble)"
check "forgetting one user's job" rm "$M/jobs/backup@uid=$EUID"
same "no record is left" "" "$(remembered)"
