#!/usr/bin/env bash
# suites: once extra release long
# Checks that `sudo tools/install` keeps needrestart from restarting Lokt's systemd unit, and says how to upgrade mounts
# that still run another loktfs.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

need meson perl findmnt readelf
own_mounts
others_mount
mkdir "$T/layer" && mount -t tmpfs none "$T/layer" && mkdir "$T/layer"/{etc,work} &&
	mount -t overlay -o "lowerdir=/etc,upperdir=$T/layer/etc,workdir=$T/layer/work" overlay /etc || skip "cannot cover /etc"
mount -t tmpfs -o mode=755 none /run || fail "cannot cover /run"
prefix="$T/a prefix" private="$T/home/it's mine" packaged=/etc/needrestart/conf.d/loktfs.conf
rm -f /etc/needrestart/conf.d/loktfs*
mkdir -p "$prefix/bin" && ln -s bin "$prefix/sbin" # as on Fedora 42

# exempt [UNIT]: prints the unit if needrestart leaves it alone. It evaluates conf.d/*.conf, and takes the first pattern that matches.
exempt() {
	perl -e 'for $file (sort </etc/needrestart/conf.d/*.conf>) { do $file }
		for $unit (@ARGV) { ($rule) = grep $unit =~ $_, sort keys %{$nrconf{override_rc}};
			print $unit if $rule && !$nrconf{override_rc}{$rule} }' "${1-loktfs@mnt-lokt.service}" other.service
}

# program_at POINT PREFIX…: prints the program of its server.
program_at() {
	readlink "/proc/$("${@:2}" cat "$1/status.json" | jq .daemon.pid)/exe"
}

lokt_start
hold holder x
check "a user's mount" as_user "$T/bin/loktfs" "$(as_user mkdir "$private" && echo "$private")"
as_user cat "$private/status.json" | jq .daemon.pid >>"$T/daemons"
# -Og is the quickest level at which _FORTIFY_SOURCE works.
SUDO_UID=$user CFLAGS='-Og -frecord-gcc-switches' "$lib_tree/tools/install" --prefix "$prefix" >installed 2>&1 || fail "$(<installed)"
readelf -W --dynamic --segments --dyn-syms --string-dump=.GCC.command.line "$prefix/sbin/loktfs" >elf
for mark in __stack_chk_fail printf_chk GNU_RELRO BIND_NOW 'Flags:.* PIE'; do
	check "the daemon is hardened: $mark" grep -q "$mark" elf
done
check "the user's CFLAGS apply too" grep -qe ' -Og' elf

same "the exempt units" loktfs@mnt-lokt.service "$(exempt)"
same "a reboot that waits for apt" lokt-reboot.service "$(exempt lokt-reboot.service)"
refute "the package's file is taken" test -e $packaged

same "the program of root's mount" "$LOKTFS" "$(program_at "$M")"
line=$(grep -e "--upgrade $M\$" installed) || fail "it names no upgrade of root's mount: $(<installed)"
[[ $line = '    sudo '* ]] || fail "the user needs sudo for: $line"
check "$line" sh -c "${line#*sudo}"
same "the program of root's mount" "$prefix/bin/loktfs" "$(program_at "$M")"
state_is x held || fail "the upgrade has ended a hold"
line=$(grep -e '--upgrade .*mine' installed) || fail "it names no upgrade of the user's mount: $(<installed)"
check "$line" as_user sh -c "$line"
same "the program of the user's mount" "$prefix/bin/loktfs" "$(program_at "$private" as_user)"
let_go "$holder"
# Pause the server of the user's mount for 2 s, so that it still exists when the removal begins.
server=$(as_user cat "$private/status.json" | jq .daemon.pid)
echo "$server" >>"$T/daemons"
kill -STOP "$server"
{ sleep 2 && kill -CONT "$server"; } &
check "the end of the user's mount" umount -c -i "$private"

echo '1;' >$packaged
check "the removal" "$lib_tree/tools/install" --remove --prefix "$prefix"
refute "the install's mount is left" mounted
same "the exempt units after the removal" "" "$(exempt)"
check "the package's file stays" test -s $packaged
