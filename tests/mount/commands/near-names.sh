#!/usr/bin/env bash
# suites: checked first
# Checks that lokt status, freeze and last suggest the most similar known name for an unknown one, if standard error is a
# terminal.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

# notes CODE NEAREST COMMAND NAME [ARG…]: the command exits so, and suggests NEAREST, or nothing for "".
notes() {
	script -qec "$LOKT ${*:3} >$T/out" /dev/null </dev/null >"$T/err"
	same "the code of ${*:3}" "$1" $?
	same "the note of ${*:3}" "${2:+lokt: $4 is not a known name; the nearest is $2}" "$(grep nearest "$T/err" | tr -d '\r')"
	refute "standard output has the note" grep -q nearest "$T/out"
}

need script
lokt_start
export LOKT_MOUNT=$M
long=terraform-state-production-europe-west-network-peering
code 0 guard backup -- true
code 0 guard backups -- true
code 0 guard Nightly_DB -- true
code 0 freeze release 1h
hold holder deploy
hold other $long
: <"$L/plain" # only the log knows it
: <"$L/plains"

notes 0 backup status bakcup
same "the status" "bakcup is free" "$(<"$T/out")"
notes 0 deploy status deplyo
notes 0 "" status deplyo --json
notes 0 release status relase
notes 0 Nightly_DB status nightly-db
notes 0 $long status ${long/europe/eurpoe}
notes 3 backup last bakcup
notes 3 plain last plian
notes 3 release unfreeze relase
notes 0 deploy freeze deplyo 1m
same "the freeze" frozen "$(status deplyo .state)"

# ---- a known name, and one that is near to none ----
for name in backup deploy deplyo zebra run/backup; do
	notes 0 "" status $name
done
notes 0 "" freeze backups 1m
notes 3 "" last plain --owner nobody
notes 0 "" freeze @all 1m
notes 0 backup status bakcup

# ---- the short name of converted cron jobs ----
code 0 unfreeze @all
for job in billing-{dcb118,run-00aa11,dcb118-web1,ffffff,daily} billings-123456; do
	code 0 guard "$job" --overdue-after 1h -- true
done
code 0 guard billing-000000 -- true
hint="billing does not cover the jobs billing-dcb118, billing-dcb118-web1, billing-ffffff and 1 more;"
for line in "why billing" "status billing" "lock billing --reenter" "freeze billing 1h"; do
	check "$line on a terminal" script -qec "$LOKT $line >out" err </dev/null
	check "the hint of $line in: $(<err)" grep -F "$hint" err
	# shellcheck disable=SC2086 # words
	code 0 $line
	refute "a script gets the hint of $line" grep billing- out said
done
