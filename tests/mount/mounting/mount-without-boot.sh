#!/usr/bin/env bash
# suites: checked first
# A mount made without --boot is gone after a reboot, so its watched jobs stop. Checks that lokt doctor warns of that. On
# a terminal, the board and the command that sets the first watch must warn too.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1

need script
trap 'umount -l /mnt/lokt 2>/dev/null' EXIT
warning='does not come back after a reboot'
printf '#!/bin/sh\ncat ~/crontab\n' | install /dev/stdin "$T/bin/crontab"
ln -s /bin/false "$T/bin/systemctl"

# warns LINE ADVICE: the user's line succeeds, and gives the warning once, with this advice.
warns() {
	at_home 0 sh -c "$1"
	same "the warnings of $1" 1 "$(grep -c "$warning" "$T/said")"
	told "$2"
}

# silent LINE: it succeeds without the warning.
silent() {
	at_home 0 sh -c "$1"
	refute "$1 warns" grep "$warning" "$T/said"
}

# typed LINE: prints a line that runs this one on a terminal.
typed() {
	echo "script -qec '$1' /dev/null </dev/null"
}

# ---- without systemd, the advice is a line for the crontab ----
line="@reboot $T/bin/lokt mount $own"
silent "$(typed 'lokt mount && lokt guard plain -- true && lokt jobs && lokt doctor')"
warns "$(typed 'lokt guard a+b --overdue-after 1d -- true')" "$line"
warns "$(typed 'lokt jobs')" "$line"
warns 'lokt doctor | grep "^warn  *boot "' "$line"
silent 'lokt guard c --overdue-after 1d -- true && lokt jobs'
silent "$(typed 'lokt guard a --overdue-after 1d -- true && lokt guard d -q --overdue-after 1d -- true')"
silent "$(typed 'lokt jobs --trouble && lokt jobs --json')"
echo "#$line" >"$T/home/crontab"
warns 'lokt doctor' "$line"
echo "$line" >"$T/home/crontab"
silent "$(typed 'lokt jobs && lokt doctor')"
rm "$T/home/crontab"

# ---- with systemd it is --boot. first-day.sh follows that advice ----
mkdir -p /run/systemd/system
warns 'lokt doctor' ": lokt mount --boot $own"

# An enabled unit starts at boot only if the user lingers.
wants=$T/home/.config/systemd/user/default.target.wants
mkdir -p "$wants" /var/lib/systemd/linger
touch "$wants/lokt-mount-$(sed 's/-/\\x2d/g; s,^/,,; s,/,-,g' <<<"$own").service" "/var/lib/systemd/linger/$(id -un "$user")"
silent 'lokt doctor'
rm -r /var/lib/systemd
warns 'lokt doctor' "lokt mount --boot"
rm -r "$T/home/.config"
at_home 0 lokt unmount

# ---- another user's closed mount does not take the place of this one ----
mkdir "$T/closed"
check "root's closed mount" loktfs -o state="$T/closed.log" "$T/closed"
at_home 0 lokt mount
warns 'lokt doctor' ": lokt mount --boot $own"
code 0 unmount "$T/closed"
at_home 0 lokt unmount

# ---- a mount that loktfs has started counts only where the README makes it ----
install -d -o "$user" /mnt/lokt "$T/home/other"
silent 'loktfs -o state=$HOME/log ~/other && lokt guard a --overdue-after 1d -- true && lokt doctor && lokt unmount'
warns 'loktfs /mnt/lokt && lokt guard a --overdue-after 1d -- true && lokt doctor' ": lokt mount --boot /mnt/lokt"
at_home 0 lokt unmount --forget

# ---- root's mount, whose unit may run without being enabled ----
for page in README.md tools/docs/README.md; do
	check "$page has the user's folder removed first" grep -qF 'sudo rmdir /mnt/lokt' "$lib_tree/$page"
done
rmdir /mnt/lokt
code 0 mount
told "serves all users"
mkdir -p /run/systemd/units /etc/systemd/system/multi-user.target.wants
touch /run/systemd/units/invocation:loktfs@mnt-lokt.service
warns "$(typed 'lokt guard a --overdue-after 1d -- true')" "lokt mount --boot /mnt/lokt"
told ": sudo "
touch /etc/systemd/system/multi-user.target.wants/loktfs@mnt-lokt.service
silent "$(typed 'lokt jobs')"
