#!/usr/bin/env bash
# The page of lokt jobs --html in Chromium, from a real mount with 25 jobs. The checks are in page/jobs.js.
# LOKT_SCREENSHOTS names a folder for screenshots.
. "$(dirname "$0")/../harness/lib.sh" || exit 1
. "$lib_tree/tests/playground/chromium-lib.sh"
export LOKT_MOUNT=$M
export HOSTILE='"></title></svg><img src=x onerror=alert(1)><script>alert(2)</script>&lt;{{name}}'

lokt_start
"$LOKT" jobs --html >empty.html || fail "no empty page"
for name in job-{1..18} "$(printf 'long%0124d' 0)"; do
	code 0 guard "$name" --overdue-after 1h -- true
done
code 3 guard billing --overdue-after 1h -- sh -c 'exit 3'
code 0 guard stopped --overdue-after 1ms -- true
code 0 freeze release 1h --label holidays --reason "$HOSTILE"
code 0 declare described --overdue-after 1h --description "$HOSTILE"$'\xff\xe2\x80\xae'"$(printf '%0300d' 0)"
code 1 guard described -- false
code 1 guard late --overdue-after 1h -- false
"$LOKT" guard late --owner ci-40 --reason "$HOSTILE" -- sleep 600 &
wait_until 5 grep -q reason "$M/status/late.json" || fail "late is not held"
queue follower late@owner=ci-43
"$LOKT" guard deploy --owner ci-41 --reason "$HOSTILE" -- sh -c 'sleep 600; : hunter2' &
wait_until 5 grep -q reason "$M/status/deploy.json" || fail "deploy is not held"
code 2 guard deploy --try -- true
queue waiter deploy@owner=ci-42
"$LOKT" jobs --html >jobs.html || fail "no page"
refute "the page has no command's arguments" grep hunter2 jobs.html
"$LOKT" jobs --html --mount "$T/none" >down.html 2>said

CHROMIUM=$CHROMIUM TMPDIR=$T NODE_URLS='' node "$lib_tree/tests/playground/page/jobs.js" || fail "the page is wrong"
