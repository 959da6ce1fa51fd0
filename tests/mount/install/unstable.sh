#!/usr/bin/env bash
# suites: once extra long
# In a fresh Debian unstable, a user without sudo builds the last commit with warnings as errors and paints the mosaic.
# That root has no /etc/mtab at first, so the user cannot unmount and must be told why.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/debian-lib.sh" || exit 1

need git
git -C "$lib_tree" rev-parse HEAD >/dev/null 2>&1 || skip "this is no checkout"
debian_make unstable
mkdir "$DEBIAN/home/ada/lokt"
git -C "$lib_tree" archive HEAD | tar -C "$DEBIAN/home/ada/lokt" -x || fail "cannot copy the last commit"
chroot "$DEBIAN" chown -R ada: /home/ada

debian_run root >said 2>&1 <<'END' || skip "cannot install the packages of Debian unstable: $(tail -n 1 said)"
set -e
apt-get -qq update
apt-get install -qq --no-install-recommends gcc
/home/ada/lokt/tools/deps build
apt-get install -qq --no-install-recommends libmicrohttpd-dev libcurl4-openssl-dev libcrypt-dev
END
check "tools/deps makes /etc/mtab" test -L "$DEBIAN/etc/mtab"

debian_run ada >said 2>&1 <<'END' || fail "the build or the quickstart failed: $(grep -v '^\[' said | tail -n 40)"
set -e
cd lokt
gcc --version | head -n 1
getconf GNU_LIBC_VERSION
meson setup build --buildtype=release --werror >/dev/null
ninja -C build installed
tools/quickstart
END
head -n 2 said
told VERIFIED
told "All of this was removed"

rm "$DEBIAN/etc/mtab"
debian_run ada >said 2>&1 <<'END'
lokt/tools/quickstart --grid 8x4 --workers 4
END
told VERIFIED
told "stays mounted: fusermount3 cannot unmount for a user without /etc/mtab"
told "The demo's mount is still in /tmp/"
refute "the quickstart says that all was removed" grep -q "was removed" said

debian_run ada >said 2>&1 <<'END'
PATH=~/lokt/build:$PATH
mkdir locks && lokt mount ~/locks
lokt doctor | sed 's/^/doctor: /'
lokt unmount ~/locks 2>&1 | sed 's/^/unmount: /'
END
check "doctor names the cause: $(<said)" grep -q '^doctor: .*without /etc/mtab' said
check "unmount names the cause: $(<said)" grep -q '^unmount: .*without /etc/mtab; run as root: ln -s' said
