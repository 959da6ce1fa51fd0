#!/usr/bin/env bash
# tools/deps on made-up machines: a PATH with a few real programs, and scripts in place of apt, dpkg, pkg-config and sudo.
set -u
tools=$(realpath "$(dirname "$0")/../../tools")
T=$(mktemp -d) && cd "$T" || exit 1
trap 'rm -rf "$T"' EXIT
unset CC
mkdir -p bin 'a checkout/tools' && cp "$tools"/{deps,build.sh,cache.sh} 'a checkout/tools'
for program in cat cp dirname env fold grep mkdir mktemp paste rm sed tail true uniq; do
	ln -s "$(type -P $program)" bin
done

# mock NAME CODE: a program with this shell code.
mock() {
	printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
	chmod +x "bin/$1"
}

# deps CODE TASK: it exits with this code. Its output and each call of a mock that logs are in `said`, in their order.
deps() {
	PATH=$T/bin 'a checkout/tools/deps' "$2" >said 2>&1 3>&1 </dev/null
	[ $? = "$1" ] || fail "tools/deps $2 does not exit with $1"
}

fail() {
	printf 'FAIL: %s; it said:\n%s\n' "$1" "$(<said)"
	exit 1
}

# says PATTERN, omits PATTERN
says() {
	grep -qE -e "$1" said || fail "it does not say '$1'"
}
omits() {
	! grep -qE -e "$1" said || fail "it says '$1'"
}

for program in meson ninja fusermount3 lowdown find; do
	mock $program :
done
mock cc 'echo gcc 16'
mock pkg-config '! grep -qx "$2" lacking'
mock id 'case $1 in -u) echo 1000 ;; *) echo ada ;; esac'

# ---- without dpkg, it names only what is missing ----
: >lacking
deps 0 build
omits .
deps 77 cluster
says 'etcdctl is missing'
printf '%s\n' libcjson fuse3 libmicrohttpd >lacking
deps 77 first
says 'crb enable'
says 'dnf install fuse3-devel cjson-devel$'
says 'dnf install libmicrohttpd-devel$'
deps 77 build
says 'pacman -S --needed fuse3 cjson$'
says 'have not been run'

# ---- with dpkg and no sudo, only a required package stops it ----
mock dpkg-query 'case $* in *ncurses-term) ;; *) echo installed ;; esac'
mock apt-get 'echo "apt-get $*" >&3; case $* in *ncurses-term*) exit 100 ;; esac'
deps 77 build
says 'apt-get install .*libfuse3-dev libcjson-dev'
: >lacking
deps 0 build
says optional

# ---- with sudo, it first says what it installs, and never lets apt remove a package ----
mock sudo 'echo sudo >&3; [ "$1" = -n ] || "$@"'
echo libcjson >lacking
deps 0 package
[[ $(head -n 1 said) = Installing*': libcjson-dev ncurses-term' ]] || fail "its first line does not name the packages"
says '^apt-get install .*libcjson-dev$'
says 'without the optional ncurses-term'
! grep '^apt-get install' said | grep -qv -e --no-remove || fail "apt-get may remove a package"
mock apt-get 'echo "E: Packages need to be removed but remove is disabled."; exit 100'
deps 1 build
says 'need to be removed'

# ---- if cc cannot build Lokt, it installs clang-22 like any package, and says why ----
: >lacking
mock apt-cache 'echo "  Candidate: 1:22.1"'
mock apt-get 'echo "apt-get $*" >&3; case $* in *install*clang-22*) cp offered bin/clang-22 ;; esac'
mock clang-22 'echo clang 22' && cp bin/clang-22 offered
for compiler in 'gcc 15' 'clang 21' missing; do
	if [ "$compiler" = missing ]; then rm bin/cc; else mock cc "echo $compiler"; fi
	rm bin/clang-22
	deps 0 build
	says "but cc is $compiler"
	says '^Installing .*: clang-22'
	says 'export CC=clang-22$'
	omits 'install.* gcc'
done

# ---- it uses a compiler that is installed, and refuses a CC that is too old ----
mock dpkg-query 'echo installed'
deps 0 build
says 'CC=clang-22'
omits apt-get
mock gcc-16 'echo gcc 16'
deps 0 build
says 'CC=gcc-16'
mock own-cc 'echo gcc 15'
CC=own-cc deps 1 build
says 'but own-cc is gcc 15'
omits apt-get
rm bin/{gcc-16,clang-22}
mock gcc 'echo gcc 16'
deps 0 build
says 'CC=gcc$'
rm bin/gcc
mock own-cc 'echo clang 22'
CC=own-cc deps 0 build
omits .

# ---- without clang-22 in apt, it installs nothing ----
echo libcjson >lacking
mock apt-cache :
deps 1 build
says 'apt has no clang-22'
omits 'apt-get install|sudo CC='
SUDO_UID=1000 deps 1 build
says 'sudo CC='
mock apt-get 'echo "E: Failed to fetch"; exit 100'
deps 1 build
says 'repeat this with a network'

# ---- without sudo, or without apt, it prints the line for an admin, and downloads nothing ----
mv bin/sudo sudo
deps 77 first
says 'apt-get install .* clang-22 libcjson-dev'
says 'set CC'
omits Unpacking
mv bin/apt-get apt-get
deps 77 build
says 'dnf install clang cjson-devel$'
says 'set CC'
mv sudo apt-get bin

# ---- etcd needs no compiler ----
: >lacking
mock etcd :
CC=none deps 0 cluster
omits .
rm bin/etcd
mock cc 'echo gcc 16'

# ---- without a network, it shows apt's reason, and tools/test may continue ----
: >lacking
mock dpkg 'echo amd64'
mock dpkg-query 'case $* in *etcd-server) ;; *) echo installed ;; esac'
mock apt-cache :
mock apt-get 'echo "E: Failed to fetch"; exit 100'
deps 77 functional
says 'Failed to fetch'
deps 1 bench
rm -r 'a checkout/.cache'

# ---- root leaves no cache in a user's checkout when it provides etcd ----
mock id 'echo 0'
mock apt-get :
mock dpkg-deb :
mock install 'echo "install $*"'
deps 0 cluster
says '^install .*/usr/local/bin '
[ ! -e 'a checkout/.cache' ] || fail "it made a cache"
