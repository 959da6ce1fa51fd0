#!/usr/bin/env bash
# suites: checked
# Checks what the commands say in a home on NFS. A person hears that other machines have separate locks, cron hears nothing
# new, and no advice removes a mount point that other machines use.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1
need script

cp "$LOKT_BUILD/lokt-remote.so" "$T/bin"
nfs=(env "LD_PRELOAD=$LD_PRELOAD:$T/bin/lokt-remote.so")

# at_terminal LINE: the shell line succeeds at a terminal, in a home on NFS.
at_terminal() {
	at_home 0 "${nfs[@]}" script -qec "$1" /dev/null </dev/null
}
unsaid() { # TEXT
	refute "'$1' in: $(<"$T/said")" grep -qF "$1" "$T/said"
}

# ---- separate locks ----
at_home 0 "${nfs[@]}" lokt mount
unsaid separate
at_terminal 'lokt mount'
told "other machines that share your home have separate locks"
at_terminal 'lokt mount 2>/dev/null'
same "the standard output" "Lokt already serves you at $own" "$(tr -d '\r' <"$T/said")"
at_terminal 'lokt mount >/dev/null'
same "a login script" "" "$(<"$T/said")"
at_home 0 script -qec 'lokt mount' /dev/null </dev/null
unsaid separate

at_home 0 "${nfs[@]}" lokt doctor
told "is on a network file system"
at_home 0 lokt doctor
unsaid "network file system"
at_home 0 lokt unmount

# ---- advice under systemd, which is imitated by its folders and by commands that fail ----
mkdir -p /run/systemd/system /var/lib/systemd/linger
ln -s /bin/false "$T/bin/systemctl"
ln -s /bin/false "$T/bin/loginctl"
{ echo "ada:x:$(stat -c %u "$T/home"):65534::$T/home:/bin/sh" && cat /etc/passwd; } >"$T/passwd"
mount --bind "$T/passwd" /etc/passwd

at_home 0 "${nfs[@]}" lokt mount
told "from backups, and keep it for good with: sudo loginctl enable-linger ada && lokt mount --boot $own"
at_home 1 "${nfs[@]}" lokt mount --boot
told enable-linger
unsaid rmdir
for lingers in no yes; do
	[ $lingers = no ] || touch /var/lib/systemd/linger/ada
	at_home 0 lokt doctor
	told rmdir
	at_home 0 "${nfs[@]}" lokt doctor
	unsaid rmdir
done

# ---- the unit belongs to all machines ----
at_home 0 "${nfs[@]}" lokt mount --boot
at_terminal 'lokt unmount'
told "no longer mount at boot either; to undo that, run on one of them: lokt mount --boot $own"
install -d "/run/user/$(stat -c %u "$T/home")/systemd/private"
at_home 0 "${nfs[@]}" lokt mount --boot
unsaid rmdir
at_home 0 "${nfs[@]}" lokt unmount
same "an unmount from cron" "$own is unmounted
It no longer starts at boot, until lokt mount brings back the same state." "$(<"$T/said")"
