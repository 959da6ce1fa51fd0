#!/usr/bin/env bash
# suites: checked
# lokt guard -- sudo JOB: guard may signal only sudo, which passes SIGTERM on. A guard without CAP_KILL stands in for the user.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1
is_root || skip "needs root"

lokt_start
export LOKT_MOUNT=$M
chmod 777 .

# Its real user is guard's, and its effective user is the job's. So guard may signal it, and it may signal the job.
cat >sudo <<'END'
import os, signal, subprocess, sys
os.setresuid(0, 65534, 0)
signal.signal(signal.SIGTERM, lambda *_: job.terminate())
gate, opener = os.pipe()
job = subprocess.Popen(["sh", "-c", 'read -r _; exec "$@"', "-", *sys.argv[1:]], stdin=gate,
                       preexec_fn=lambda: os.setresuid(65534, 65534, 65534))
os.close(opener)
sys.exit(128 - job.wait())
END
# This job ends after SIGTERM, but only once guard has reported the signal.
cat >slow <<'END'
#!/bin/sh
trap 'until [ -s "$1.err" ]; do sleep 0.05; done; exit' TERM
echo $$ >"$1.new" && mv "$1.new" "$1.pid"
while :; do sleep 0.1; done
END
chmod +x slow
limit=${LOKT_TEST_PATIENCE:-3} # the job has to start in this time
lib_as=(setpriv --bounding-set -kill)
guard broken -- python3 sudo ./work broken
guard wrapped -- sh -c 'python3 sudo ./work wrapped; touch continued'
guard killed -- python3 sudo ./work killed
guard bereft -- python3 sudo ./work bereft
guard deaf -- python3 sudo ./deaf deaf
guard termed --on-lost term -- python3 sudo ./slow termed
guard overdue --max-time "${limit}s" --kill-after 1h -- python3 sudo ./slow overdue
guard stubborn --max-time "${limit}s" --kill-after 100ms -- python3 sudo ./deaf stubborn
lib_as=()

for name in broken wrapped deaf termed; do
	code 0 unlock $name --force
done
returns broken 143
returns wrapped 137
check "the jobs have ended when their guards return" eval 'dead broken && dead wrapped'
refute "the script around sudo continues" test -e continued
says broken "its command was sent SIGTERM"
refute "guard calls an ended job running" grep "still runs" broken.err

returns deaf 137
says deaf "cannot end pid $(<deaf.pid): Operation not permitted"

returns overdue 124
wait "${guards[termed]}"
for name in overdue termed; do
	check "$name has ended when its guard returns" dead $name
	refute "guard calls an ended job running" grep "still runs" $name.err
	says $name "its command was sent SIGTERM, which pid $(<$name.pid) gets only if its parent passes it on"
done
returns stubborn 124
says stubborn "cannot end pid $(<stubborn.pid): Operation not permitted"

kill -KILL "${guards[killed]}" "$(pgrep -P "${guards[bereft]}" -x lokt-warden)"
ends killed bereft
next killed
