#!/usr/bin/env bash
# suites: elsewhere
# An ordinary user with sudo and umask 002 follows the README on a minimal Debian 13, from a git URL of the last commit. That
# system has no compiler, and the user sets no variable.
export LOKT_TEST_LIMIT=${LOKT_TEST_LIMIT:-2400}
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/debian-lib.sh" || exit 1

need git
git -C "$lib_tree" rev-parse HEAD >/dev/null 2>&1 || skip "this is no checkout"
debian_make trixie sudo,git,make
check "the group sudo" chroot "$DEBIAN" usermod -aG sudo ada
echo 'ada ALL=(ALL) NOPASSWD: ALL' | install -m 440 /dev/stdin "$DEBIAN/etc/sudoers.d/ada"
check "the repository" git clone -q --bare --no-local "$lib_tree" "$DEBIAN/srv/lokt.git"
chroot "$DEBIAN" chown -R ada: /srv/lokt.git
check "the team's group" chroot "$DEBIAN" groupadd ops
awk -v to="$DEBIAN/srv/block." '/^```/ { file = file ? "" : to (++count); next } file { print >file }' "$lib_tree/README.md"
mv "$(grep -l '^tools/install' "$DEBIAN"/srv/block.*)" "$DEBIAN/srv/private-install" &&
	mv "$(grep -l '^sudo tools/install' "$DEBIAN"/srv/block.*)" "$DEBIAN/srv/team-install" || fail "the README lacks an install"

# Each line of the session is echoed, and the first that fails ends it.
debian_run ada >session 2>&1 <<'END'
set -ex
umask 002
git clone -q file:///srv/lokt.git
cd lokt
sudo apt-get -qq update
sudo apt-get -qq install --no-install-recommends libcurl4-gnutls-dev >/dev/null
packages() { dpkg-query -W -f '${db:Status-Status} ${Package}\n' | sed -n 's/^installed //p' | sort; }
packages >~/packages.before
sudo find /usr/local /opt ! -type d >~/files.before

tools/quickstart >~/quickstart.said
. /srv/private-install
lokt doctor
printf 'all:\n\t@echo built >built\n' >~/Makefile
(cd && lokt guard build -- make)
tools/test --functional
lokt guard build -- true
. /srv/team-install
sudo -u nobody /usr/local/bin/lokt guard build -- true
sudo tools/install --remove
tools/install --remove

packages >~/packages.after
sudo find /usr/local /opt ! -type d >~/files.after
git status --porcelain >~/changed
END
code=$?
grep -E '^(skipped|[0-9]+ passed)' session
[ $code = 0 ] || fail "the session ended with $code: $(grep -A 60 -m 1 '^failed ' session || tail -n 30 session)"

cd "$DEBIAN/home/ada" || exit 1
check "the quickstart names what it installs: $(<quickstart.said)" grep -q '^Installing .* meson ' quickstart.said
check "the quickstart names the compiler: $(<quickstart.said)" grep -q '^Installing .* clang-22 ' quickstart.said
same "the default compilers" "" "$(find "$DEBIAN"/usr/{,local/}bin -name cc -o -name gcc)"
check "the mosaic is verified: $(<quickstart.said)" grep -qi verified quickstart.said
check "the tests' programs are unpacked: $(grep '^tools/deps: ' "$T/session")" test -L lokt/.cache/bin/etcd
same "the guarded job" built "$(<built)"
same "removed packages" "" "$(comm -23 packages.before packages.after)"
same "packages that only tests need" "" "$(grep -E '^(etcd|zsh|fish|nodejs|ruby|php|openjdk|systemd$|libcurl4-openssl)' packages.after)"
same "files outside dpkg" "$(<files.before)" "$(<files.after)"
same "changes in the checkout" "" "$(<changed)"
same "tests that lack FUSE, or a program other than the user's own Node" "" \
	"$(grep -E '^skipped [0-9]+: (no [^ ]+ here|FUSE)' "$T/session" | grep -v ': no node here')"
