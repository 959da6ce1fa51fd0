#!/usr/bin/env bash
# suites: checked
# Random crontabs: a converted command does the same in a real shell, --undo restores it, and its watch fits its schedule.
#
#	cron-properties.sh [SEED [LINES]]
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
need python3

lokt_start
python3 -B "$lib_tree/tests/mount/jobs/cron_properties.py" "$M" "${1:-1}" "${2:-60}" || fail "with the seed ${1:-1}"
