#!/usr/bin/env bash
# suites: once extra release long
# Moves a running mount from the package to `sudo tools/install` and back. Removing the old install leaves the mount, its state and
# its place in the boot. After a purge of the last install, `lokt mount` prints the options that the unit had.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1
. "$lib_tree/tests/harness/package-lib.sh" || exit 1

need git jq meson
guest_make
package_build
cp "$package" "$G/new.deb"
mkdir -p "$G/srv/lokt" && git -C "$lib_tree" archive HEAD | tar -x -C "$G/srv/lokt" || skip "this is no checkout"
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"

# is_run_by PREFIX: that install runs the mount, which still has its lease and its job, and is enabled.
is_run_by() {
	same "the program" "$1/sbin/loktfs" "$(inside readlink "/proc/$(inside jq .daemon.pid /mnt/lokt/status.json)/exe")"
	check "the lease is kept" inside lokt exists kept
	check "the job keeps its lock" inside lokt exists job
	same "the enabled unit" "$1/lib/systemd/system/loktfs@.service" \
		"$(inside readlink -e /etc/systemd/system/multi-user.target.wants/loktfs@mnt-lokt.service)"
	same "the enabled unit for cron's jobs" "$1/lib/systemd/system/lokt-cron-jobs.service" \
		"$(inside readlink -e /etc/systemd/system/multi-user.target.wants/lokt-cron-jobs.service)"
}

options=lease_ttl=7m,admins=adm
check "the package" inside dpkg -i /new.deb
check "the mount" inside lokt mount --boot -o $options
check "the unit for cron's jobs" inside systemctl enable --now lokt-cron-jobs
check "a lease" inside lokt lock kept 9h
check "a job" inside systemd-run -q --unit job lokt guard job -- sleep 1d
wait_until 20 inside lokt exists job || fail "the job does not run"

check "the install from the source" inside env CFLAGS=-Og /srv/lokt/tools/install
check "the purge" inside dpkg -P loktfs
is_run_by /usr/local

check "the package again" inside dpkg -i /new.deb
check "a stop" inside systemctl stop job loktfs@mnt-lokt
check "a purge while nothing is mounted" inside dpkg -P loktfs
check "a start" inside systemctl start loktfs@mnt-lokt
check "a job" inside systemd-run -q --unit job2 lokt guard job -- sleep 1d
wait_until 20 inside lokt exists job || fail "the job does not run"
is_run_by /usr/local

check "the package again" inside dpkg -i /new.deb
check "the upgrade" inside /usr/sbin/loktfs --upgrade /mnt/lokt
check "the removal" inside /srv/lokt/tools/install --remove
is_run_by /usr

check "the job's end" inside systemctl stop job2
check "the purge of the last install" inside dpkg -P loktfs
refute "a link is left" test -L "$G/etc/systemd/system/multi-user.target.wants/lokt-cron-jobs.service"
refute "the state is left" test -e "$G/var/lib/lokt"
check "a new install" inside dpkg -i /new.deb
inside lokt mount --boot 2>said >/dev/null || fail "$(<said)"
told "-o $options"
check "that advice" inside sh -ec "$(sed -n 's/.*with them again: //p' said)"
check "a lease" inside lokt lock again
same "its TTL" 420000 "$(inside jq .holder.ttl_ms /mnt/lokt/status/again.json)"
