#!/usr/bin/env bash
# Checks that when the build fails, tools/quickstart and tools/install show the compiler's error. They may blame the
# version of a dependency only if it really is too old.
set -u
tools=$(realpath "$(dirname "$0")/../../tools")
T=$(mktemp -d) && cd "$T" || exit 1
trap 'rm -rf "$T"' EXIT
mkdir -p bin tools && cp "$tools"/{quickstart,install,test,build.sh} tools
install /dev/null tools/deps
PATH=$T/bin:$PATH:$tools/../.cache/bin
unset CONDA_PREFIX

fail() {
	printf 'FAIL: %s; it said:\n%s\n' "$1" "$(<said)"
	exit 1
}

# fails_with PATTERN: each of the two fails, and says that.
fails_with() {
	local command
	for command in tools/quickstart "tools/install --prefix $T/prefix"; do
		! $command >said 2>&1 || fail "$command succeeds"
		grep -qE -e "$1" said || fail "$command does not say '$1'"
	done
}

(: </dev/fuse) 2>/dev/null || { echo "SKIP: cannot open /dev/fuse" && exit 77; }

# Without the device, the quickstart names it and builds nothing.
if unshare --mount true 2>/dev/null; then
	! unshare --mount sh -c 'mount --bind tools/deps /dev/fuse && tools/quickstart' >said 2>&1 || fail "it succeeds without FUSE"
	grep -q '/dev/fuse is missing' said && ! grep -q Building said || fail "it does not stop for the missing device"
fi

# On a bare machine, neither command asks for packages that cannot help.
mkdir bare && ln -s "$(type -P dirname)" "$(type -P sed)" "$(type -P cat)" "$(type -P grep)" bare
printf '#!/bin/sh\necho "asked for $1"; exit 77\n' >tools/deps
! env PATH="$T/bare" tools/test >said 2>&1 && [ "$(<said)" = "asked for build" ] || fail "tools/test continues without a compiler"
if unshare --mount true 2>/dev/null; then
	unshare --mount sh -c 'mount --bind tools/deps /dev/fuse && mount --bind bare /sbin && PATH=$PWD/bare tools/quickstart' >said 2>&1
	grep -q '/dev/fuse is missing' said && ! grep -q asked said || fail "the quickstart installs packages without FUSE"
fi

# With a CC that is too old, each command says only that, and what to do. The stand-in claims to be gcc 12.
cp "$tools"/{deps,package} tools
read -r real flags <<<"${CC:-cc}"
real="$(type -P "$real") $flags"
printf '#!/bin/sh\nexec %s -U__clang__ -U__GNUC__ -D__GNUC__=12 "$@"\n' "$real" | install /dev/stdin bin/cc
for command in tools/{quickstart,deps,test} "tools/install --prefix $T/prefix" "tools/package --static $T"; do
	# shellcheck disable=SC2086 # the command has words
	! CC=cc $command >said 2>&1 || fail "$command accepts gcc 12"
	[ "$(head -n 1 said)" = "Lokt needs gcc 16 or clang 22 to build, but cc is gcc 12." ] || fail "$command does not name the compiler"
	[ "$(grep -c . said)" = 2 ] && grep -q 'unset CC$' said || fail "$command does not say just what to do"
done
ln -s cc bin/gcc
! sh tools/test --ci >said 2>&1 && grep -q 'need gcc 16 .* gcc is gcc 12' said || fail "tools/test --ci accepts gcc 12"
rm bin/gcc
mv bin/cc old-cc
printf '#!/bin/sh\nexec %s "$@"\n' "$real" | install /dev/stdin bin/cc
unset CC
: >tools/deps

# The error comes first, and many lines of notes follow it.
echo '#error the cause' >broken.c
for ((line = 0; line < 40; line++)); do
	echo '#warning a note'
done >>broken.c
cat >meson.build <<'END'
project('broken', 'c')
alias_target('installed', executable('loktfs', 'broken.c'), executable('lokt', 'broken.c'))
END
fails_with 'broken.c:1:.*the cause'
! grep -qE 'old|later' said || fail "it blames a version"

printf '#!/bin/sh\necho glibc 2.31\n' | install /dev/stdin bin/getconf
fails_with '^glibc 2.31 is too old: Lokt needs 2.34 or later$'

# The quickstart shares the build of tools/test, unless build/ is configured.
echo 'int main(void) { return 0; }' >broken.c
tools/quickstart >said 2>&1 || fail "the quickstart fails"
[ build/lokt -ef build-quick/lokt ] && [ build/loktfs -ef build-quick/loktfs ] || fail "build/ lacks the shared programs"
{ meson setup build && tools/quickstart; } >said 2>&1 || fail "the quickstart fails in a configured build/"
[ ! -L build/lokt ] && build/lokt && build-quick/lokt || fail "a configured build/ has no program of its own"

# On a terminal each build shows its progress in one line, and in a pipe it shows none.
if type -P script >/dev/null; then
	for command in tools/quickstart "tools/install --prefix $T/prefix"; do
		touch broken.c
		script -qec "$command" /dev/null </dev/null >said || fail "$command fails on a terminal"
		[ "$(grep -c 'steps are done' said)" = 1 ] && grep -q $'\r''2 of [0-9]* steps are done' said || fail "$command shows no progress"
		touch broken.c
		$command >said 2>&1 && ! grep -q 'steps\|\[1/' said || fail "$command shows its progress in a pipe"
	done
	echo '#error the cause' >>broken.c
	! script -qec tools/quickstart /dev/null </dev/null >said && grep -q 'the cause' said || fail "a terminal hides the error"
	sed -i '$d' broken.c
fi

# The quickstart's last line needs sudo only if the user has it.
printf '#!/bin/sh\necho 1000\n' | install /dev/stdin bin/id
ln -s /bin/false bin/sudo
tools/quickstart >said 2>&1 && grep -q 'bin/lokt mount$' said || fail "wrong advice without sudo"
ln -sf /bin/true bin/sudo
tools/quickstart >said 2>&1 && grep -q 'sudo install -d' said || fail "wrong advice with sudo"
rm bin/{id,sudo}

# A conda environment breaks the build. Each command says how to leave it, and then works in the same folder.
mkdir -p conda examples tests/harness/helpers tools/demos/playground
cp "$tools/../examples/playground.sh" examples && cp "$tools/../tests/harness/helpers/pick.py" tests/harness/helpers
echo "executable('lokt-playground', '../../../broken.c')" >tools/demos/playground/meson.build
cat >meson.build <<'END'
project('small', 'c')
lokt = executable('lokt', 'broken.c', install: true)
alias_target('installed', executable('loktfs', 'broken.c'), lokt)
test('runs', lokt)
subdir('tools/demos/playground')
END
conda=(env "CONDA_PREFIX=$T/conda" "CFLAGS=-DLOKT_TEST_CONDA")
printf '#ifdef LOKT_TEST_CONDA\n#error the environment\n#endif\n' >>broken.c
ln -s /bin/false bin/lokt # hides an installed playground
commands=(tools/quickstart "env -u LOKT_BUILD examples/playground.sh")
! type -P jq >/dev/null || commands+=('tools/test runs')
for command in "${commands[@]}"; do
	rm -rf build build-quick
	# shellcheck disable=SC2086 # the command has words
	! "${conda[@]}" $command >said 2>&1 && grep -qx ' *conda deactivate' said || fail "$command does not name conda"
	$command >said 2>&1 || fail "$command still fails after conda deactivate"
done
! "${conda[@]}" tools/install --prefix "$T/prefix" >said 2>&1 && grep -q 'conda deactivate' said || fail "the install does not name conda"

# Meson remembers the compiler of a build from before the requirement. Each command changes to the present one.
cp meson.build small.build
for command in "${commands[@]}"; do
	rm -rf build build-quick
	CC='cc -DOLD' $command >said 2>&1 || fail "$command fails"
	echo "assert('-DOLD' not in meson.get_compiler('c').cmd_array(), 'gcc 12 is too old')" >>meson.build
	$command >said 2>&1 || fail "$command keeps the old compiler"
	cp small.build meson.build
done

# If cc is too old, each command builds with a compiler that is installed beside it.
mv bin/cc new-cc && cp old-cc bin/cc
printf '#!/bin/sh\necho "$*" >>%s/compiled\nexec %s "$@"\n' "$T" "$real" | install /dev/stdin bin/gcc-16
for command in "${commands[@]}" "tools/install --prefix $T/prefix"; do
	rm -rf build build-quick compiled
	$command >said 2>&1 && grep -q broken.c compiled || fail "$command does not use gcc-16"
done
mv new-cc bin/cc && rm bin/gcc-16 compiled

# The playground is built once.
ln -s /bin/true bin/etcd
rm -rf build build-quick && tools/quickstart >said 2>&1 || fail "the quickstart fails"
env -u LOKT_BUILD examples/playground.sh >said 2>&1 || fail "the playground does not start"
env -u LOKT_BUILD examples/playground.sh >said 2>&1 && ! grep -q Building said || fail "the playground is built at each start"
"${conda[@]}" meson setup build >said 2>&1 && ! "${conda[@]}" tools/quickstart >said 2>&1 || fail "conda does not break a configured build/"
tools/quickstart >said 2>&1 || fail "a configured build/ stays broken"

# An environment that does no harm keeps the user's compiler.
rm -r build build-quick
printf '#!/bin/sh\necho "$*" >>%s/compiled\nexec cc "$@"\n' "$T" | install /dev/stdin conda/own-cc
CONDA_PREFIX=$T/conda CC=$T/conda/own-cc tools/quickstart >said 2>&1 && grep -q broken.c compiled || fail "it ignores CC"

rm -r build build-quick
echo "dependency('no-such-library')" >>meson.build
fails_with 'ERROR: .*no-such-library'
