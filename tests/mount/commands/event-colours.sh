#!/usr/bin/env bash
# suites: once
# lokt audit and lokt top show a kill, a break and a reported failure in red, and no normal end of a job.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/terminal.sh" || exit 1

# red_names: prints the lock of each red event on the screen.
red_names() {
	tm capture-pane -p -e -t show | grep -F $'\033[31m' | grep -oE 'job-[a-z]+' | sort -u | xargs
}

lokt_start
export LOKT_MOUNT=$M
unset NO_COLOR
( sleep 0.1; exit ) 9>"$L/job-normal"
( echo exit 0 >&9; exit ) 9>"$L/job-ok"
( echo exit 3 >&9; exit ) 9>"$L/job-failed"
code 3 guard job-guarded -- sh -c 'exit 3'
code 0 lock job-broken 1h
code 0 unlock --force job-broken
hold holder job-killed
die KILL "$holder"
wait_until 5 state_is job-killed free || fail "the killed holder keeps its lock"
red='job-broken job-failed job-guarded'
! happened '.name == "job-killed" and .reason == "killed"' || red+=' job-killed'

for command in audit top; do
	shows 120x70 "$LOKT" $command --mount "$M"
	sees 'auto-prune +job-killed'
	sees 'job-normal.* held '
	same "the red events of $command" "$red" "$(red_names)"
done

# An older kernel does not say how a holder has ended.
mkdir old
echo '{"version":1}' >old/status.json
sed 's/"reason":"exited"/"reason":"unknown"/' "$M/audit.jsonl" >old/audit.jsonl
shows 120x70 "$LOKT" audit --mount old
ended 0
same "the red events on an older kernel" "$red" "$(red_names)"
