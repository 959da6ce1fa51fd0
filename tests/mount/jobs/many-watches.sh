#!/usr/bin/env bash
# suites: checked
# Checks that the default of max_jobs has room for a fleet's watches, and that `jobs --trouble` does not say ok while a
# job lacks the watch that it asked for.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1
export LOKT_MOUNT=$M

lokt_start
same "the default" 4096/16384 "$(jq -r .log.settings.max_jobs "$M/status.json")"
watches_set 256
code 1 guard last -q --overdue-after 1h -- false
code 2 jobs --trouble
told last
code 0 jobs --forget last

lokt_stop
lokt_start max_jobs=256
code 0 jobs --trouble
code 0 guard extra+retired+declared -q --overdue-after 1h -- true
code 3 jobs --trouble
for name in extra retired declared; do
	told "$name ($(id -un)) asked for a watch, but has none"
done
told "the mount had no room for more watches; raise loktfs -o max_jobs=, or forget retired jobs, and the next run gets its watch"
told "jobs --forget NAME"
code 3 jobs --trouble --json
code 3 jobs --trouble 'ex*'
told "extra ($(id -un)) asked for a watch"
refute "it names a job that was not asked for" grep 'retired (' "$T/said"
code 0 jobs --trouble 'w*'
code 0 jobs
code 0 jobs --html
told '<title>3 jobs lack a watch'
code 0 jobs --html 'w*'
told '<title>The selected watched jobs are well'
code 0 export
told "left without a watch are not exported"
code 1 guard w1 -q --overdue-after 1h -- false
code 2 jobs --trouble
told "asked for a watch"
code 0 jobs --ack w1

# Room alone changes nothing, since the job is still not watched.
lokt_stop
lokt_start
code 3 jobs --trouble
told "asked for a watch"
code 0 jobs --forget retired
code 0 declare declared --everyone --overdue-after 1h
code 3 jobs --trouble
code 0 guard extra -q --overdue-after 1h -- true
code 0 jobs --trouble

lokt_stop
lokt_start max_jobs=1
watches_set $((256 + 1025))
code 3 jobs --trouble 'none*'
told "lokt.more-jobs stands for further such jobs, too many to remember; forget it once they are watched"
