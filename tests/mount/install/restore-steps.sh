#!/usr/bin/env bash
# suites: once extra
# Runs the steps of "Restoring a backup" in loktfs(8) as printed, on a booted system. The mount must come back with the backup's
# leases and options, start at boot, and issue no token twice.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1

guest_make
guest_install
mkdir -p "$G/backup"
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"

# follow TEXT…: runs the page's blocks with these texts.
follow() {
	local text lines
	for text; do
		lines=$("$MANUAL" block loktfs.8 "$text") || fail "the manual has no block with $text"
		check "$lines" inside sh -ec "$lines"
	done
}

token() {
	inside jq .token /mnt/lokt/locks/token
}

# restored WHAT: the mount has the state and the options of the backup, and its tokens are above $last.
restored() {
	check "$1: the backup's lease" inside lokt exists early
	same "$1: the state directory's mode" 700 "$(inside stat -c %a /var/lib/lokt/mnt-lokt)"
	refute "$1: a later lease" inside lokt exists late
	same "$1: the backup's file" early "$(inside cat /mnt/lokt/files/f)"
	check "$1: the backup's options" inside grep -q max_leases=77 /var/lib/lokt/mnt-lokt/options
	check "$1: another user's job" inside setpriv --reuid 65534 --regid 65534 --clear-groups lokt guard job -- true
	within "$1: the next token" $((last + 1)) $((1 << 53)) "$(token)"
	same "$1: the reasons for jumps" restored \
		"$(inside jq -r 'select(.event == "token-jump").detail' /mnt/lokt/audit.jsonl | sort -u)"
	same "$1: doctor on the state directory" ok "$(inside lokt doctor | awk '$2 == "state" { print $1 }')"
}

# move_on: changes the state after the backup, and sets $last.
move_on() {
	check "later changes" inside sh -ec 'lokt lock late 1h; echo late >/mnt/lokt/files/f'
	last=$(token) || fail "no token"
}

check "the first mount" inside lokt mount --boot -o max_leases=77
check "its state" inside sh -ec 'lokt lock early 1h; echo early >/mnt/lokt/files/f'
follow 'mnt-lokt /backup/lokt'

# ---- all steps, and a reboot ----
move_on
follow 'lokt unmount'
refute "the unit is still enabled after lokt unmount" inside systemctl is-enabled loktfs@mnt-lokt
follow lokt-old '/backup/lokt /var' ,restored
check "the unit has the option" inside grep -rq restored /etc/systemd/system/loktfs@mnt-lokt.service.d
check "the last step" inside sh -ec "$("$MANUAL" code loktfs.8 'Restoring a backup' | grep '&& lokt mount')"
refute "the unit keeps the option" inside grep -rq restored /etc/systemd/system/loktfs@mnt-lokt.service.d
restored "a restore"
last=$(token)
guest_reboot
restored "the boot after it"

# ---- the machine has lost all but the backup ----
move_on
follow 'lokt unmount'
check "the loss" inside sh -c 'rm -r /var/lib/lokt* /mnt/lokt /etc/systemd/system/loktfs@mnt-lokt.service.d && systemctl daemon-reload'
follow '/backup/lokt /var' ,restored
restored "a new machine"

# ---- the options are in /etc/fstab ----
move_on
follow 'lokt unmount' lokt-old '/backup/lokt /var'
"$MANUAL" block loktfs.8 fuse.loktfs | sed 's/allow_other/&,max_leases=77,restored/' >"$G/etc/fstab"
check "the mount" inside sh -c 'systemctl daemon-reload && mount /mnt/lokt'
restored "a mount from /etc/fstab"

# ---- a private mount, with its own directories; this user has no systemd instance for --boot ----
own() {
	inside setpriv --reuid 65534 --regid 65534 --clear-groups env HOME=/srv/own LOKT_MOUNT=/srv/own/m sh -ec "$1"
}
own_step() {
	local lines
	lines=$("$MANUAL" block loktfs.8 "$1") || fail "the manual has no block with $1"
	check "$lines" own "$(sed -E 's,/mnt/lokt,/srv/own/m,; s,/var/lib|/backup,/srv/own&,g; s/--boot //' <<<"$lines")"
}
check "a home" inside sh -c 'mkdir -p /srv/own/backup && chown -R 65534 /srv/own'
check "a private mount" own 'lokt mount -o state=/srv/own/var/lib/lokt/mnt-lokt /srv/own/m; lokt lock early 1h'
own_step 'mnt-lokt /backup/lokt'
last=$(own 'jq .token /srv/own/m/locks/token') || fail "no token"
for text in 'lokt unmount' lokt-old '/backup/lokt /var' ,restored; do own_step "$text"; done
check "its lease" own 'lokt exists early'
within "its next token" $((last + 1)) $((1 << 53)) "$(own 'jq .token /srv/own/m/locks/token')"
