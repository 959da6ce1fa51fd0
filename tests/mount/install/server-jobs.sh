#!/usr/bin/env bash
# suites: once extra
# On a booted system, root follows "A SERVER'S JOBS" in lokt-cron(7). Real cron runs the jobs of two users, one of them fails and
# is explained, and --undo restores each byte. An existing timer gets the drop-in of lokt-jobs(7).
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1

need cron dpkg runuser
guest_make
guest_install
for name in ada bob; do check "a user" chroot "$G" useradd -m $name; done
printf '#!/bin/sh\nid -un >>~/ran\n' | install -D /dev/stdin "$G/srv/cleanup.sh"
printf '#!/bin/sh\necho no database >&2\nexit 3\n' | install /dev/stdin "$G/srv/billing.sh"
rm -rf "$G"/etc/{cron.d,crontab} "$G/var/spool/cron/crontabs"
printf '%s\n' '# the shop' $'* * * * *\tada\tcd /srv && ./cleanup.sh ' '* * * * * bob /srv/billing.sh' >shop
install -D -m 640 shop "$G/etc/cron.d/shop"
guest_unit cleanup.service '[Service]' Type=oneshot User=bob ExecStart=/srv/cleanup.sh
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"

types() {
	inside env HOME=/root bash -c "$1" >said 2>&1
}

# taught TEXT [FILE]: types the page's block with this text.
taught() {
	types "$("$MANUAL" block lokt-cron.7 "$1" | sed "s,/etc/cron.d/NAME,${2:-/etc/cron.d/shop},")"
}

# Cron starts jobs only at a full minute.
awaited() {
	wait_until 10 eval "types '$1' || ! sleep 0.2" || fail "waited in vain for $1: $(<said)"
}

check "a mount for root alone" types 'mkdir -p /mnt/lokt && loktfs -o lease_ttl=7m /mnt/lokt && lokt lock kept && lokt mount'
told "serves you"
check "the preview" taught 'system /etc'
told "converted 0 lines"
types "$("$MANUAL" block lokt-cron.7 d=DIR | sed s,DIR,/mnt/lokt,)" || fail "no mount for all users: $(<said)"
told "serves all users"
check "the lease and the options are kept" types 'lokt unlock kept && lokt lock kept --json | grep 420000 && lokt unlock kept'

refute "a package's file is converted" taught dpkg /etc/debian_version
told base-files
for count in 2 0; do
	check "the install" taught dpkg
	told "converted $count lines"
done
check "the first backup" cmp shop "$G/root/shop.old.~1~"
same "the file's owner and mode" "0 640" "$(stat -c '%u %a' "$G/etc/cron.d/shop")"
good=$(grep -oE 'cleanup-\w+' "$G/etc/cron.d/shop") bad=$(grep -oE 'billing-\w+' "$G/etc/cron.d/shop")
check "the declaration" types "lokt declare $good --user ada"
inside runuser -u bob -- lokt lock "$good" 2>said
same "another user's attempt to block the job" 4 $?

check "cron" inside systemd-run --unit=test-cron cron -f
awaited "lokt jobs $good | grep -w ok"
awaited "runuser -u bob -- lokt why $bad | grep \"| no database\""
check "the end of cron" inside systemctl stop test-cron
same "who ran the good job" ada "$(uniq "$G/home/ada/ran")"
types "lokt why $bad"
told "sudo -u bob lokt why $bad"

# A user without a login shell, such as www-data, reruns the job.
rerun=$("$MANUAL" code lokt-cron.7 | sed -n 's/^sudo -u USER //p')
check "a rerun" inside runuser -u ada -- env SHELL=/usr/sbin/nologin sh -c "${rerun:?} $(grep -o "/[^ ]*lokt guard $good.*" "$G/etc/cron.d/shop")"

check "--undo" taught '--system --undo'
check "each byte is back" cmp shop "$G/etc/cron.d/shop"
check "the printed commands" types "set -e; $(grep -o 'lokt jobs --forget .*' said)"
same "the records after them" "" "$(inside ls /mnt/lokt/jobs)"

"$MANUAL" block lokt-jobs.7 cleanup.sh | install -D -m 644 /dev/stdin "$G/etc/systemd/system/cleanup.service.d/override.conf"
check "the timer's service" types 'systemctl daemon-reload && systemctl start cleanup && lokt jobs --trouble cleanup'
same "its runs" bob "$(<"$G/home/bob/ran")"
refute "a failed run" types 'cp /srv/billing.sh /srv/cleanup.sh; systemctl start cleanup'
types 'lokt jobs --trouble cleanup'
same "its trouble" 2 $?
