#!/usr/bin/env bash
# suites: once extra release long
# A week of two users without sudo on a booted Debian 13. Ada installs the last commit, and Bob upgrades to it from the last
# release, and later goes back. Each job that is due runs once, and each backup of a home without a mount in it succeeds.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/debian-lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1
. "$lib_tree/tests/harness/login-lib.sh" || exit 1

need git jq systemd-nspawn nsenter pgrep
own_mounts
version=$(awk 'END { print $1 }' "$lib_tree/tests/promises/releases.txt")
release=$("$lib_tree/tests/promises/build-release.sh" "$version") || { code=$? && echo "$release" && exit $code; }
debian_make trixie rsync
mkdir "$DEBIAN/srv/lokt"
git -C "$lib_tree" archive HEAD | tar -x -C "$DEBIAN/srv/lokt" || fail "cannot copy the last commit"
debian_run root >said 2>&1 <<'END' || skip "cannot make a Debian 13: $(tail -n 1 said)"
set -e
apt-get -qq update
DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends libpam-systemd dbus-user-session dbus polkitd cron
/srv/lokt/tools/deps build
END
guest_adopt "$DEBIAN"
guest_mask {apt-daily,apt-daily-upgrade,dpkg-db-backup}.timer
echo UserStopDelaySec=0 >>"$G/etc/systemd/logind.conf"
mkdir -m 1777 "$G/srv/"{jobs,backup}

# The release was built on this machine, whose libfuse may have another soname.
check "the second user" chroot "$G" useradd -m -s /bin/bash bob
install -D -t "$G/home/bob/.local/bin" "$release"/{lokt,loktfs}
chroot "$G" chown -R bob: /home/bob
for library in $(ldd "$release/loktfs" | grep -o '/[^ ]*/libfuse3[^ ]*'); do
	cp -n "$library" "$G${library%/*}"
done

# due NAME FLAG…: a job under guard, which appends its messages and its exit code to /srv/jobs/USER.NAME.
install /dev/stdin "$G/usr/local/bin/due" <<'END'
#!/bin/sh
exec >>"/srv/jobs/$LOGNAME.$1" 2>&1
~/.local/bin/lokt guard "$@" -- echo ran
echo "exit $?"
END
# A job that takes a moment to stop, and needs the mount until then.
install /dev/stdin "$G/usr/local/bin/worker" <<'END'
#!/bin/sh
trap 'sleep 1; echo clean >>~/.local/mnt/lokt/files/stops; exit' TERM
: >"$XDG_RUNTIME_DIR/working"
while :; do sleep 1; done
END

# points USER: prints the user's mount points.
points() {
	inside findmnt -rno TARGET -t fuse.loktfs -O "user_id=$(inside id -u "$1")"
}

# status_of USER FILTER: asks through the path in the home.
status_of() {
	without_login "$1" cat "/home/$1/.local/mnt/lokt/status.json" | jq -ce "$2"
}

lease_of() {
	status_of "$1" '.locks[] | select(.name == "kept").holder | [.kind, .token]'
}

logged_out() {
	[[ $(inside loginctl show-user -P State "$1" 2>/dev/null) = @(lingering|) ]]
}

# ended USER.NAME COUNT: the job has ended that often.
ended() {
	[ "$(grep -c '^exit ' "$G/srv/jobs/$1")" -ge "$2" ]
}

# ran USER.NAME COUNT: the job has run exactly that often, and well. At boot it may say that it waits for the mount.
ran() {
	await "the job $1" ended "$@"
	same "the job $1" "$(yes $'ran\nexit 0' | head -n $((2 * $2)))" "$(grep -v 'is not ready yet; waiting' "$G/srv/jobs/$1")"
}

# jobs_add USER: a line for @reboot, a service, a timer whose day is past, and the worker.
jobs_add() {
	as "$1" 'echo "@reboot /usr/local/bin/due reboot" | crontab
		mkdir -p .config/systemd/user && cd .config/systemd/user
		unit() { printf "%s\n" "${@:2}" >$1; }
		unit start.service [Service] "ExecStart=due start" [Install] WantedBy=default.target
		unit missed.service [Service] "ExecStart=due missed"
		unit missed.timer [Timer] OnCalendar=2020-01-02 Persistent=true [Install] WantedBy=timers.target
		unit worker.service [Service] "ExecStart=%h/.local/bin/lokt guard worker -- worker" [Install] WantedBy=default.target
		systemctl --user enable start missed.timer worker'
}

# reboot_with USER…: each user's timer was missed. After the reboot their jobs run without a login, and their leases are kept.
declare -A boots=([ada]=0 [bob]=0) leases=()
reboot_with() {
	local user job
	for user; do
		check "the timer's last run" without_login "$user" sh -c 'mkdir -p $0 && touch -d 2020-01-01 $0/stamp-missed.timer' \
			"/home/$user/.local/share/systemd/timers"
	done
	guest_reboot
	same "ordering cycles" "" "$(inside journalctl -q -b | grep -i 'ordering cycle')"
	for user; do
		boots[$user]=$((${boots[$user]} + 1))
		for job in reboot start missed; do
			ran "$user.$job" "${boots[$user]}"
		done
		await "$user's worker" inside test -e "/run/user/$(inside id -u "$user")/working"
	done
	for user in ada bob; do
		await "$user's mount" status_of $user .daemon
		same "$user's lease" "${leases[$user]}" "$(lease_of $user)"
	done
}

# backups USER [COMMAND]: root copies the home, and so does the user, under the command. No copy has a folder locks/.
backups() {
	local to=/srv/backup/$1
	rm -rf "$G$to".*
	check "root's tar of $1" inside tar -C /home -cf "$to.tar" "$1"
	check "root's rsync of $1" inside rsync -a --one-file-system "/home/$1/" "$to.root"
	as "$1" "${2-} tar -cf $to.own.tar .; ${2-} rsync -a ./ $to.own"
	same "false locks in the copies of $1" "" "$(find "$G$to".* -name locks)"
}

install='CFLAGS="-O0 -fno-lto" /srv/lokt/tools/install'
guest_boot || skip "systemd-nspawn cannot boot Debian 13 here: $(tail -n 1 "$T/daemon.log")"

# ---- Bob upgrades with a lease, and his mount stays where it is. Ada installs meanwhile. ----
# His ~/.local/mnt is a directory, so the mount is inside his home.
as bob 'mkdir -p .local/mnt && lokt mount --boot && lokt lock kept 1d'
leases[bob]=$(lease_of bob) || fail "bob has no lease"
as bob "$install" &
upgrade=$!
as ada "$install"

# ---- Ada mounts in a desktop's terminal, which is a scope of her systemd, and logs out ----
refute "ada lingers already" test -e "$G/var/lib/systemd/linger/ada"
as ada 'systemd-run -q --user --scope lokt mount'
heard ada linger
same "ada's mount" "/run/user/$(inside id -u ada)" "$(points ada | cut -d / -f 1-4)"
as ada 'lokt lock kept 1d'
leases[ada]=$(lease_of ada) || fail "ada has no lease"
await "the logout" logged_out ada
same "the lease after the logout" "${leases[ada]}" "$(lease_of ada)"
as ada 'lokt mount --boot
	echo "* * * * * /usr/local/bin/due nightly --every 1d --try -q -E 0" | crontab'
# This time zone makes cron's next minute begin within a few seconds.
echo "TZ=UTC-0:0:$((59 - (EPOCHSECONDS + 2) % 60))" >>"$G/etc/default/cron"
check "cron" inside systemctl restart cron

wait $upgrade || exit 1
heard bob 'runs this build now'
same "bob's server" /home/bob/.local/bin/loktfs "$(inside readlink "/proc/$(status_of bob .daemon.pid)/exe")"
same "bob's mount" /home/bob/.local/mnt/lokt "$(points bob)"
same "bob's lease" "${leases[bob]}" "$(lease_of bob)"

# ---- a killed daemon comes back, and an unmount by hand stays down ----
daemon=$(status_of ada '.daemon | .pid, .supervisor_pid' | xargs)
await "cron's minute" ended ada.nightly 1
jobs_add ada
same "the cron line" ran "$(grep -vx 'exit 0' "$G/srv/jobs/ada.nightly")"
check "the kill" inside sh -c "kill -STOP $daemon && kill -KILL $daemon"
await "another daemon" status_of ada ".daemon.pid != ${daemon% *}"
same "the lease after the kill" "${leases[ada]}" "$(lease_of ada)"
as ada 'fusermount3 -u .local/mnt/lokt'
await "the end of the unit" session ada '[ -z "$(systemctl --user list-units -q --state=active,activating,deactivating "lokt*")" ]'
same "mounts after an unmount by hand" "" "$(points ada)"
as ada 'lokt mount'
same "the lease after the unmount" "${leases[ada]}" "$(lease_of ada)"

# ---- the first reboot; Bob still has the release's unit ----
backups ada 'lokt guard backup --'
reboot_with ada
same "bob's mount" /home/bob/.local/mnt/lokt "$(points bob)"

# ---- Bob moves, with the commands that he is given ----
as bob 'lokt doctor || :'
heard bob 'exclude'
as bob "$(sed -n 's/.*: \(lokt unmount.*\)/\1/p' "$T/bob.said")"
same "bob's mount" "/run/user/$(inside id -u bob)" "$(points bob | cut -d / -f 1-4)"
same "the lease after the move" "${leases[bob]}" "$(lease_of bob)"
jobs_add bob
backups bob 'lokt guard backup --'

# ---- Root restores Bob's home, and reboots while Ada's worker runs ----
check "the restore" inside sh -ec 'systemctl stop "user@$(id -u bob)"; rm -r /home/bob; tar -C /home -xf /srv/backup/bob.tar'
reboot_with ada bob
as ada 'cat .local/mnt/lokt/files/stops'
same "the stop of the worker" clean "$(<"$T/ada.said")"
as bob '(if lokt guard x --try -- true; then exit 1; else [ $? = 2 ]; fi) 9>.local/mnt/lokt/locks/x'

# ---- Bob goes back as lokt-upgrading(7) says, and upgrades again ----
bobs='s,/mnt/lokt,$HOME/.local/mnt/lokt,; s,/var/lib/,$HOME/.local/state/,'
install -D -t "$G/srv/release" "$release"/{lokt,loktfs}
as bob 'systemctl --user stop worker && mkdir new && cp .local/bin/lokt .local/bin/loktfs new'
as bob "$("$MANUAL" block lokt-upgrading.7 'lokt export' | sed "$bobs")"
as bob 'install /srv/release/* .local/bin'
as bob "$("$MANUAL" block lokt-upgrading.7 'lokt import' | sed "$bobs")"
reboot_with ada bob
same "bob's daemon" "\"$version\"" "$(status_of bob .daemon.version)"
as bob 'lokt doctor || :'
heard bob lokt-back
as bob 'install new/* .local/bin && loktfs --upgrade .local/mnt/lokt'
same "bob's lease" "${leases[bob]}" "$(lease_of bob)"

# ---- removal ----
for user in ada bob; do
	as $user 'systemctl --user disable --now worker && /srv/lokt/tools/install --remove'
	same "$user's mounts" "" "$(points $user)"
	same "$user's programs and units" "" "$(find "$G/home/$user/"{.local/bin,.config} -name '*lokt*' 2>/dev/null)"
	as $user 'systemctl --user list-units -q "lokt*"'
	same "$user's units that run or have failed" "" "$(<"$T/$user.said")"
	backups $user
	for job in reboot start missed; do
		ran "$user.$job" "${boots[$user]}"
	done
done
