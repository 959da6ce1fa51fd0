#!/bin/sh
# A cron job that must not overlap: if the previous run is still working, this one is skipped.
# Killing this script does not stop its job, while killing `lokt guard --try` does.
#
#	*/5 * * * *  cron.sh backup tar -C /srv -czf /var/backups/srv.tgz .
set -eu
mount=${LOKT_MOUNT:-/mnt/lokt} job=$1
shift

if ! command exec 9>"$mount/locks/$job@try"; then
	# Any other failure, such as a missing mount or a full disk, is an error for cron to report.
	grep -qE '^[^ ]+ +(held|frozen) ' "$mount/status/$job.txt" || exit 1
	echo "skipped $job: its lock is frozen, or its previous run still holds it:" >&2
	cat "$mount/status/$job.txt" >&2
	exit 0
fi
# This shell stays and keeps descriptor 9, since a job such as ssh closes its own copy.
"$@"
exit
