#!/usr/bin/env bash
# The linters: the layout of C, likely faults in C, a dropped const, likely faults in shell scripts, and names and types in Python.
#
#	lint.sh TREE BUILD
#
# Compiler warnings are errors already (tools/test --all). Exit: 0 nothing was found · 1 something was, with a line for each ·
# 77 a linter is missing.
set -u
export LC_ALL=C

# Scripts that are older than this check, and that shellcheck would have otherwise.
older='fuzz/run admins-gone admins audit-command busy crowd deadlock denials disk-damage disk-errors exits install
leases-survive limits manual others painters mosaic-hostile mosaic-scenes mosaic-screen orphans-hidden orphans prime signals
stall start-limits survive-aimed survive-ends survive-points survive top unprivileged upgrade-callers upgrade-user upgrade'

for linter in clang-format cppcheck shellcheck pyflakes3 mypy; do
	command -v $linter >/dev/null || {
		echo "SKIP: no $linter here"
		exit 77
	}
done
build=$(realpath "$2") && cd "$1" || exit 1

# sources FOLDER…: the C files below them
sources() {
	find "$@" -name node_modules -prune -o -name '*.[ch]' -type f -print
}

# scripts: every file that a shell runs, but for the older ones
scripts() {
	local name skip=()
	for name in $older; do
		skip+=(-e "/$name\(\.sh\)\?\$")
	done
	grep -rIlE --exclude-dir='build*' --exclude-dir=.git --exclude-dir=node_modules '^#!(/usr)?/bin/(env )?(ba|da)?sh|^# shellcheck shell=' \
		.ci tests tools examples | grep -v "${skip[@]}"
}

# keeps_const: no file drops the const of a search's result, which glibc 2.43 makes an error.
keeps_const() {
	local flags
	read -ra flags < <(pkg-config --cflags fuse3 libcjson ncursesw)
	sources core fs tools tests | grep '\.c$' | xargs grep -lE '\b(bsearch|w?memchr|(str|wcs)(r?chr|pbrk|str))\(' |
		xargs gcc -fsyntax-only -std=gnu11 -Wwrite-strings -Werror=discarded-qualifiers -include tests/harness/const_search.h \
			-D_GNU_SOURCE -D_FILE_OFFSET_BITS=64 -DLOKT_VERSION='""' -DPAGE_FOLDER='""' -I. -Itools -I"$build" "${flags[@]}"
}

# What cppcheck takes for a fault and is none: server_restart() never returns, accept4(2) may be given NULL, and TINTS is
# no tint.
wrong=(nullPointerRedundantCheck:fs/files/locks/hold_file.c memleak:fs/orphans/orphan.c nullPointer:fs/supervisor/control.c
	arrayIndexOutOfBoundsCond:tools/mosaic/screen/paint.c)

rc=0
sources core fs tools tests | xargs clang-format --dry-run --Werror || rc=1
keeps_const || rc=1
cppcheck --quiet --enable=warning,portability --std=c11 -j 2 -D_GNU_SOURCE -I. -Icore -Itools --library=gnu \
	--include="$(pkg-config --variable=includedir libcjson)/cjson/cJSON.h" "${wrong[@]/#/--suppress=}" \
	--error-exitcode=1 core fs tools || rc=1
scripts | xargs shellcheck || rc=1
pyflakes3 tests/harness/servers.py && mypy --strict --cache-dir=/dev/null tests/harness/servers.py || rc=1
pyflakes3 tests/histories/hosts tests/histories/jobs || rc=1
env -C tests/histories MYPYPATH=../harness mypy --strict --follow-imports=silent --allow-untyped-calls --cache-dir=/dev/null \
	-p hosts -p jobs || rc=1
pyflakes3 tests/compare && env -C tests mypy --strict --cache-dir=/dev/null -p compare || rc=1
pyflakes3 tests/fuzz/samples && mypy --strict --cache-dir=/dev/null tests/fuzz/samples || rc=1
pyflakes3 tests/promises/samples || rc=1
env -C tests/promises MYPYPATH=../harness mypy --strict --cache-dir=/dev/null -p samples || rc=1
exit $rc
