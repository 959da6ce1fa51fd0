#!/usr/bin/env bash
# suites: checked
# One process without children takes and releases a lock again and again, so no command may speak of an heir.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M

python3 -c '
import os, sys, time
while not os.path.exists("end"):
    with open(sys.argv[1], "wb"):
        time.sleep(0.001)
    time.sleep(0.001)' "$L/db" &
: >reports
for ((round = 0; round < 2000 && $(grep -c "pid $!" reports) < 60; round++)); do
	{
		"$LOKT" status db
		"$LOKT" guard db --try -- true
		((round % 3)) || "$LOKT" doctor
	} >>reports 2>&1
done
: >end
wait $!
check "a command has seen the holder" grep -q "pid $!" reports
refute "a command invents an heir" grep -i inherited reports
