#!/usr/bin/env bash
# suites: checked first
# Without systemd, a user's mount point is in the home directory. Checks that lokt mount and lokt doctor say so, and that
# they report a copy of the mount's files that was restored there from a backup.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1

at_home 0 lokt mount
told "exclude ~/.local/mnt"
at_home 0 lokt mount
same "a repeated call" "Lokt already serves you at $own" "$(<"$T/said")"
refute "a link without systemd" test -L "${own%/*}"
at_home 0 sh -c 'lokt doctor | grep "^note  *backup .*exclude ~/.local/mnt"'
at_home 0 lokt lock kept
at_home 0 lokt unmount

# ---- a restored copy, which is read-only as the mount was ----
at_home 0 sh -c "mkdir '$own/locks' '$own/leases' && touch '$own/status.json' && chmod 555 '$own'"
at_home 1 lokt guard --mount "$own" x -- true
told "$own is a restored copy"
at_home 1 lokt doctor
told "$own is a restored copy"
at_home 1 lokt mount
told "$own is a restored copy"
at_home 0 sh -c "$(sed -n 's/.*: mv /mv /p' "$T/said")"
at_home 0 lokt exists kept
at_home 0 lokt unmount

# ---- a restored link, on a machine without that runtime directory ----
at_home 0 sh -c "mv '${own%/*}' '$T/home/old' && ln -s /run/user/7/lokt-mnt '${own%/*}'"
at_home 1 lokt mount
told "remove the link"
at_home 0 sh -c "$(sed -n 's/.*: lokt mount /lokt mount /p' "$T/said"); lokt guard x -- true && lokt unmount --forget"
at_home 0 rm "${own%/*}"
at_home 0 lokt mount
at_home 0 lokt exists kept
at_home 0 lokt unmount

# ---- with systemd but without polkit, the user may not turn on lingering ----
echo "ada:x:$user:$user::$T/home:/bin/sh" >"$T/passwd"
check "an account with this home" mount --bind "$T/passwd" /etc/passwd
mkdir -p /run/systemd/system
ln -s /bin/false "$T/bin/loginctl"
ln -s /bin/false "$T/bin/systemctl"
at_home 0 rm -r "$T/home/.local"
remedy='sudo loginctl enable-linger ada && lokt unmount --forget ~/.local/mnt/lokt && rmdir ~/.local/mnt/lokt ~/.local/mnt; lokt mount --boot'

# offers PATTERN: the report of the mount is followed by one message, which matches and ends with the remedy.
offers() {
	mapfile -t lines < <(grep -v '^loktfs: read the log' "$T/said")
	# shellcheck disable=SC2053 # a pattern
	[[ ${#lines[@]} = 2 && ${lines[0]} = Lokt*" serves you"* && ${lines[1]} = lokt:\ $1": $remedy" ]] ||
		fail "the mount says: $(<"$T/said")"
}

at_home 0 lokt mount
offers 'the mount is ready*exclude ~/.local/mnt*'
at_home 1 lokt mount --boot
offers 'cannot mount at boot*'
at_home 0 lokt doctor
told "$remedy"
at_home 0 lokt unmount
at_home 1 lokt mount --boot
offers 'cannot mount at boot*'
at_home 0 lokt unmount

at_home 1 lokt mount --boot "$T/home/locks"
told ": sudo loginctl enable-linger ada && lokt mount --boot $T/home/locks"
at_home 0 lokt unmount
