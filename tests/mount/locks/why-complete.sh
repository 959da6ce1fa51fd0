#!/usr/bin/env bash
# suites: checked first
# Checks the file "why" after mv, touch, chown and an interrupted open, and that it has the end of a lease.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start
cd "$M" || exit 1

# told PATTERN COMMAND…: the command fails, and the whole line of why then matches.
told() {
	refute "${*:2}" "${@:2}"
	local said
	said=$(<why)
	# shellcheck disable=SC2053
	[[ $said = $1 ]] || fail "${*:2}: expected '$1', but why says: $said"
}

for folder in leases freezes; do
	echo 1h >$folder/old
	told "$folder/new: files here cannot be renamed or handed over*" mv $folder/old $folder/new
	told "$folder/old: files here cannot be renamed or handed over*" chown 61001 $folder/old
	check "the advice" bash -ec "echo 10m >$folder/new; rm $folder/old $folder/new"
done
told "locks/b: files here cannot be made, changed*" "$TRY" rename:locks/a:locks/b
told "jobs/new: only the run of a job makes a file here*" touch jobs/new
told "freezes/all: all is the name of one lock*" touch freezes/all
told "leases/new: there is no such lease*" touch leases/new

echo 1h >freezes/cold
told "freezes/cold@uid=root: uid takes a number*" rm freezes/cold@uid=root
told "locks/cold@frozen=wait: a signal ended the wait; cold is frozen by * UTC; opening*" \
	timeout 1 cat locks/cold@frozen=wait
check "the advice" rm "freezes/cold@uid=$(id -u)"

hold holder busy
told "locks/busy: a signal ended the wait; busy is held by * (pid $holder); opening*" \
	timeout 1 cat locks/busy
told "*stop its job first, which keeps running unless it is under lokt guard; to break*" rm locks/busy
let_go "$holder"

echo 1h >leases/db
echo 5h >>leases/db
end=$(date -ud "$(status db .holder.expires_at)" '+%F %T UTC')
told "locks/db@try: db is held by * (a lease until $end); open it*" cat locks/db@try
cd / || exit 1
