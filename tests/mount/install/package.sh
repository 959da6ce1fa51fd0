#!/usr/bin/env bash
# suites: once extra long
# The Debian package of the last commit: what it contains and needs, that its programs run, that an upgrade loses no
# lock, and what purging removes.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/package-lib.sh" || exit 1

need jq findmnt
own_mounts

# A machine without Debian's tools learns what installs them.
mkdir bare
for program in cp dirname git mkdir mktemp rm tar; do ln -s "$(type -P $program)" bare; done
refute "a package without dpkg-dev" eval 'PATH=$T/bare "$lib_tree/tools/package" "$T" >said 2>&1'
same "its message" "tools/package: Debian's tools for packages are missing; \`tools/deps package\` installs them" "$(<said)"

package_build
check "it can be unpacked" dpkg-deb -R "$package" "$T/root"
usr=$T/root/usr
same "its programs" "lokt lokt-playground loktfs" "$(cd "$usr" && echo bin/* sbin/* | sed 's,s*bin/,,g')"
for file in lib/systemd/system/loktfs@.service share/man/man{1/lokt.1,5/lokt{,-formats}.5,7/lokt-{cluster,cron,guard}.7,8/loktfs.8}.gz \
	share/bash-completion/completions/lokt share/doc/lokt/examples/{cron.sh,alerts.yml,kubernetes/node.yaml} share/doc/loktfs/copyright; do
	check "it has $file" test -s "$usr/$file"
done
for needed in fuse3 libfuse3 libcjson libssl libzstd libncursesw; do
	grep -q " $needed" <<<" $(dpkg-deb -f "$package" Depends)" || fail "it does not depend on $needed"
done
! command -v lintian >/dev/null || same "lintian" "" "$(lintian --allow-root "$package" 2>&1)"
version=$(dpkg-deb -f "$package" Version)
same "its version" "lokt ${version%+*} (${version##*.})" "$("$usr/bin/lokt" --version)"

# Purging removes /var/lib/lokt, so a mount covers the one of this machine. Another hides its systemd from the scripts.
mount -t tmpfs lokt /run || fail "cannot cover /run"
mount -t tmpfs lokt /var/lib && mkdir /var/lib/lokt || fail "cannot cover /var/lib"
lokt_start
exec 9<>"$L/x"
token=$(jq .token <&9)
check "an upgrade" env PATH="$usr/sbin:$PATH" sh "$T/root/DEBIAN/postinst" configure 0
lokt_started
same "the program that serves" "$usr/sbin/loktfs" "$(readlink "/proc/$D/exe")"
same "the lock" "$token" "$(jq .token <&9)"
exec 9>&-
check "a purge while it is mounted" sh "$T/root/DEBIAN/postrm" purge
check "the state stays" test -d /var/lib/lokt
lokt_stop
check "a purge" sh "$T/root/DEBIAN/postrm" purge
refute "the state is gone" test -e /var/lib/lokt
