#!/usr/bin/env bash
# suites: checked
# The last output lines of a failed run stay on its host, also with --grace. On another host, lokt why prints the ssh
# command that shows them.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

etcd_start 1 --unsafe-no-fsync
host_start a session_ttl=1m
host_start b session_ttl=1m
printf 'echo "no database"; exit 3\n' >job.sh

for flag in --try --grace=1m; do
	on a
	code 3 guard billing $flag --overdue-after 1h -- sh job.sh
	code 0 why billing
	told "| no database"
	on b
	code 0 why billing
	told "ssh a lokt why billing"
	refute "the lines on another host" grep database "$T/said"
done

# ---- a later failure elsewhere hides them, and a success makes them stale ----
code 1 guard billing --overdue-after 1h -- false
on a
code 0 why billing
told "ssh b lokt why billing"
refute "the lines of an earlier run" grep database "$T/said"
code 0 guard billing --overdue-after 1h --mount "$T/b" -- true
code 0 why billing
refute "the lines after a success" grep -r database "$T/said" "$HOME"
