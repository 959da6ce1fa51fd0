#!/usr/bin/env bash
# suites: once extra
# lokt why leads to the last lines of a failed job under Debian's cron, a system timer and a user's timer.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1

need cron
guest_make
guest_install
check "a user" chroot "$G" useradd -m ada
install -D /dev/null "$G/var/lib/systemd/linger/ada"
install -D "$LOKT" "$G/home/ada/.local/bin/lokt"
mkdir -p "$G/var/log/journal" # only then does a user have a journal to read
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"
check "the mount" inside systemctl start loktfs@mnt-lokt
uid=$(inside id -u ada)

# by USER SCRIPT
by() {
	inside setpriv --reuid "$1" --regid "$1" --clear-groups env XDG_RUNTIME_DIR="/run/user/$uid" sh -ec "$2"
}

why_says() {
	by "$1" "lokt why $2" >said 2>&1
	grep -qF -- "$3" said
}

# explained USER NAME TEXT: waits until why tells this user that.
explained() {
	wait_until 10 why_says "$@" || fail "why $2 does not say '$3' but: $(<said)"
}

# ---- the line of lokt-jobs(7). Each start of cron counts as a boot, so nothing waits for a full minute ----
cron_start() {
	inside rm -f /run/crond.reboot
	check "cron" inside systemd-run --unit=test-cron --collect cron -f
}

sed -nE 's/^0 3 \* \* \* (.*bin.lokt guard backup)/@reboot \1/p' "$lib_tree/tools/docs/lokt-jobs.7.md" >line
check "the page has its line" test -s line
inside sh -c 'install -D -m 600 -o ada /dev/null /var/spool/cron/crontabs/ada && cat >/var/spool/cron/crontabs/ada' <line
cron_start
explained ada backup "  output  | lokt: /srv/backup.sh: command not found"
check "the end of cron" inside systemctl stop test-cron

printf '#!/bin/sh\nseq 30\necho "connecting to db2"\necho "$1: connection refused" >&2\nexit 3\n' | install -D /dev/stdin "$G/srv/backup.sh"
cron_start
explained ada backup "| : connection refused"
told "| connecting to db2"
explained root backup "sudo -u ada lokt why backup"

# maintain USER NAME: the user follows the guide's recipe for maintenance, which needs the right to freeze.
maintain() {
	check "the declaration of $2" inside lokt declare "$2" --user "$1"
	check "maintenance of $2" by "$1" "$("$MANUAL" block README 'lokt lock deploy 2m' | sed "s/deploy/$2/; s,./upgrade.sh,true,")"
}

# by_hand USER NAME: the user takes a lease as a run of the job, which ends without an outcome.
by_hand() {
	check "a run of $2 by hand" by "$1" "lokt lock $2 2m --owner hand --overdue-after 26h; lokt unlock $2 --owner hand"
}

# Maintenance is no run of the job, so the failed run is still the last one.
maintain ada backup
explained ada backup "| : connection refused"
refute "maintenance is taken for a run" grep -F "of a failed run" said
by_hand ada backup
explained ada backup "of a failed run that began at"
told "| : connection refused"

# ---- timers ----
journal_has() {
	by "$1" "$command" | grep -F "$2: connection refused"
}

# journal_finds USER NAME WORDS: why says these words, and its command finds the job's error.
journal_finds() {
	explained "$@"
	command=$(grep -o 'journalctl .*' said) || fail "no command: $(<said)"
	wait_until 5 journal_has "$1" "$2" || fail "$command finds: $(by "$1" "$command" 2>&1)"
}

# timer USER NAME WORDS SYSTEMD-RUN-OPTION…: that holds for a timer's job, also after maintenance and a run by hand.
timer() {
	check "the timer $2" by "$1" "systemd-run ${*:4} --on-active=1ms --timer-property=AccuracySec=1ms \
		lokt guard $2 --overdue-after 26h -- /srv/backup.sh $2"
	journal_finds "$1" "$2" "$3"
	sleep 1 # the times of the command are whole seconds
	maintain "$1" "$2"
	journal_finds "$1" "$2" "$3"
	by_hand "$1" "$2"
	journal_finds "$1" "$2" "$3"
}

timer root system "went to the journal"
timer root homeless "may be in the journal" --property=ProtectHome=yes
wait_until 20 inside systemctl -q is-active "user@$uid" || skip "the guest starts no systemd for a user"
timer ada personal "went to the journal" --user
