#!/usr/bin/env bash
# suites: once extra release long
# The first day of a user with sudo, on a booted Debian 13 without polkit. Ada types the lines of the README and the manual. She
# converts her crontab. Its jobs and her timer run, fail, are explained or skipped, and run again after a reboot.
# Bob begins with a plain lokt mount.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/debian-lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1
. "$lib_tree/tests/harness/login-lib.sh" || exit 1

need git systemd-nspawn nsenter pgrep
git -C "$lib_tree" rev-parse HEAD >/dev/null 2>&1 || skip "this is no checkout"
debian_make trixie sudo
mkdir "$DEBIAN/srv/lokt"
git -C "$lib_tree" archive HEAD | tar -x -C "$DEBIAN/srv/lokt" || fail "cannot copy the last commit"
# The guest has no network, so it gets the packages now that tools/install would ask for. Its cc is too old for Lokt.
debian_run root >said 2>&1 <<'END' || skip "cannot make a Debian 13: $(tail -n 1 said)"
set -e
apt-get -qq update
DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends libpam-systemd dbus-user-session dbus cron gcc
/srv/lokt/tools/deps build
END
guest_adopt "$DEBIAN"
guest_mask {apt-daily,apt-daily-upgrade,dpkg-db-backup}.timer
echo UserStopDelaySec=0 >>"$G/etc/systemd/logind.conf"
check "the second user" chroot "$G" useradd -m -s /bin/bash bob
echo 'ada,bob ALL=(ALL) NOPASSWD: ALL' | install -m 440 /dev/stdin "$G/etc/sudoers.d/users"
mkdir -m 1777 "$G/srv/ran"

# Each job notes its run, and fails while the database is down.
install /dev/stdin "$G/srv/backup.sh" <<'END'
#!/bin/sh
[ ! -e /srv/down ] || { echo "${0##*/}: no database" >&2; exit 3; }
: >"/srv/ran/${0##*/}"
END
cp "$G"/srv/{backup,reindex}.sh

# While /srv/slow exists, the dump waits halfway.
install /dev/stdin "$G/srv/dump.sh" <<'END'
#!/bin/sh
seq 100000
: >/srv/ran/dump.sh
while [ -e /srv/slow ]; do sleep 0.1; done
seq 100001 200000
END
printf '%s\n' '0 3 * * * cd /srv && ./backup.sh' '0 3 * * * /srv/dump.sh | gzip >db.gz' >"$G/srv/crontab"

readme=$lib_tree/README.md guide=$lib_tree/tools/docs/lokt-jobs.7.md cron=$lib_tree/tools/docs/lokt-cron.7.md

# block PAGE TEXT: prints the first block of code that has the text. Of a transcript it prints only the commands.
block() {
	awk -v text="$2" '/^```/ { if (found) exit; inside = !inside; typed = $0 == "```console"; lines = ""; next }
		inside && (!typed || sub(/^\$ /, "")) { lines = lines $0 "\n"; found = found || index($0, text) }
		END { printf "%s", found ? lines : "false" }' "$1"
}

# types USER SCRIPT: as `as`, on a terminal. Its input never ends, since script(1) would type a character for that.
types() {
	as "$1" "set -o pipefail; script -qec $(printf %q "set -e; $2") /dev/null <> <(:) | tr -d '\r'"
}

# board_has JOB STATE: ada does not log in for that, since a login would start her systemd.
board_has() {
	without_login ada /home/ada/.local/bin/lokt jobs "$1" | grep -E "^$1 +$2 "
}

# night_comes COMMAND: gives cron a time zone in which it is almost three o'clock, and waits until the command succeeds.
# A slow start can miss that time, so it tries again.
night_comes() {
	local offset
	for _ in 1 2 3 4 5; do
		offset=$(((3 * 3600 - 3 - EPOCHSECONDS % 86400 + 86400) % 86400))
		echo "TZ=UTC-$((offset / 3600)):$((offset / 60 % 60)):$((offset % 60))" >"$G/etc/default/cron"
		check "cron" inside systemctl restart cron
		! wait_until 1 eval "$1 || ! sleep 0.1" || return 0
	done
	fail "waited in vain for $1: $(without_login ada /home/ada/.local/bin/lokt jobs 2>&1)"
}

# timer_missed: the timer's last run is long past.
timer_missed() {
	check "the timer's last run" without_login ada touch -d 2020-01-01 /home/ada/.local/share/systemd/timers/stamp-reindex.timer
}

guest_boot || skip "systemd-nspawn cannot boot Debian 13 here: $(tail -n 1 "$T/daemon.log")"

# ---- the README's install, and its session with files ----
opening=$(block "$readme" tools/install)
as ada "cd /srv/lokt; export CFLAGS='-O0 -fno-lto'; $(head -n 1 <<<"$opening")"
types ada "$(tail -n +2 <<<"$opening")"
# The first guard is refused.
types ada "$(block "$readme" 'echo deploying' | sed 's/--try.*/& || [ $? = 2 ]/'; block "$readme" locks/build; echo wait)"
heard ada 'deploy is held by ada .pid'
heard ada '^my turn'
heard ada '"owner":"ada"'

# ---- her crontab. A look before --boot gets the warning ----
as ada 'crontab /srv/crontab'
types ada "$(block "$cron" 'crontab -l | lokt cron')"
heard ada 'does not come back after a reboot.*: lokt mount --boot /mnt/lokt$'
boot=$(block "$readme" 'lokt mount --boot')
types ada "$boot || :"
step=$(grep -o 'sudo .*' "$T/ada.said") || fail "--boot names no further step: $(<"$T/ada.said")"
types ada "$step"
same "what --boot says" $'Lokt already serves you at /mnt/lokt\nIt comes back after a reboot.' "$(<"$T/ada.said")"
types ada "$(block "$cron" 'crontab crontab.new')"
heard ada 'converted 2 lines, and left 0'
refute "a warning of lokt cron after --boot" grep 'after a reboot' "$T/ada.said"
as ada 'crontab -l'
backup=$(grep -oE 'backup-\w+' "$T/ada.said") dump=$(grep -oE 'dump-\w+' "$T/ada.said")

# ---- the timer of lokt-jobs(7) ----
as ada "mkdir -p .config/systemd/user
	echo '$(block "$guide" /srv/reindex.sh)' >.config/systemd/user/reindex.service
	echo '$(block "$guide" OnCalendar)' >.config/systemd/user/reindex.timer"
types ada "$(block "$guide" reindex.timer); lokt jobs; lokt doctor"
refute "a warning after --boot" grep 'after a reboot' "$T/ada.said"
check "the timer's first run" board_has reindex ok
rm "$G"/srv/ran/*
touch "$G/srv/slow"
night_comes 'inside test -e /srv/ran/backup.sh -a -e /srv/ran/dump.sh'

# ---- the dump still works in the next night. The others fail, and lokt why leads to the cause ----
touch "$G/srv/down"
night_comes 'board_has $backup failed'
await "the skipped start" without_login ada grep "\"deny\",\"name\":\"$dump\"" /mnt/lokt/audit.jsonl
rm "$G/srv/slow"
await "the dump's end" board_has "$dump" ok
check "the dump is whole" cmp <(seq 200000) <(zcat "$G/home/ada/db.gz")
timer_missed
as ada 'systemctl --user restart reindex.timer'
await "the timer's failure" board_has reindex failed
as ada 'lokt jobs --trouble || [ $? = 2 ]'
as ada "lokt why $backup || :"
heard ada '\| backup.sh: no database'
as ada 'lokt why reindex || :'
journal=$(grep -o 'journalctl .*' "$T/ada.said") || fail "why names no command: $(<"$T/ada.said")"
await "the job's line from $journal" session ada "$journal | grep 'reindex.sh: no database'"

# ---- Bob's first mount works, and its one line mends the rest ----
check "bob's programs" inside sh -c 'install -D -t ~bob/.local/bin ~ada/.local/bin/lokt ~ada/.local/bin/loktfs && chown -R bob: ~bob'
types bob 'lokt mount'
heard bob '^lokt: the mount is ready'
remedy=$(grep -o 'sudo .*' "$T/bob.said")
types bob 'lokt guard own -q --overdue-after 26h -- true; lokt mount --boot || :'
same "the remedy of --boot" "$remedy" "$(grep -o 'sudo .*' "$T/bob.said")"
types bob "$remedy"
heard bob 'comes back after a reboot'

# ---- after a reboot all of Ada's jobs run again, without a login ----
rm "$G/srv/down" "$G"/srv/ran/*
timer_missed
guest_reboot
await "the timer" board_has reindex ok
night_comes 'board_has $backup ok && inside test -e /srv/ran/dump.sh'
same "the jobs that ran" "backup.sh dump.sh reindex.sh" "$(cd "$G/srv/ran" && echo *)"
as ada 'lokt jobs --trouble'
same "trouble" "" "$(<"$T/ada.said")"
types bob 'lokt jobs --trouble own; lokt doctor'
refute "bob's doctor finds a fault" grep -E 'after a reboot|inside your home' "$T/bob.said"

# ---- the README's removal ----
as ada "$(block "$cron" --undo); crontab -l | cmp - /srv/crontab"
as ada "systemctl --user disable --now reindex.timer; cd /srv/lokt; tools/install --remove"
same "ada's mount" "" "$(inside findmnt -n /mnt/lokt)"
same "ada's programs and units" "" "$(find "$G/home/ada/"{.local/bin,.config} -name '*lokt*' 2>/dev/null)"
