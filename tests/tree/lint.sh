#!/usr/bin/env bash
# The linters: the layout of C, likely faults in C, a dropped const, include guards, likely faults in shell scripts,
# names and types in Python, and the layout and likely faults of Go.
#
#	lint.sh TREE BUILD
#
# Compiler warnings are errors already (tools/test --ci). Exit: 0 nothing was found · 1 something was, with a line for each ·
# 77 a linter is missing.
set -u
export LC_ALL=C

# Scripts that are older than this check, and that shellcheck would have otherwise.
older='fuzz/run admins-gone admins audit-command busy crowd deadlock denials disk-damage disk-errors exits install
leases-survive limits manual others painters mosaic-hostile mosaic-scenes mosaic-screen orphans-hidden orphans prime signals
stall start-limits survive-aimed survive-ends survive-points survive top unprivileged upgrade-callers upgrade-user upgrade'

# Python files that are older than this check.
older_python='examples/leader tests/coverage fuzz/seeds helpers/call helpers/keep histories/check histories/crew
histories/history histories/mount histories/plant histories/process histories/run histories/sight histories/storm histories/wrong
memory/revival memory/scarce speed/revival'

for linter in clang-format cppcheck shellcheck pyflakes3 mypy go gofmt; do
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

# search ARGUMENT…: runs grep on the text files of the tree
search() {
	grep -rI --exclude-dir='build*' --exclude-dir=.git --exclude-dir=node_modules "$@" .ci core fs tests tools examples
}

# without NAMES EXTENSION: copies each path that does not end in one of the names, with or without the extension
without() {
	grep -vE "(^|/)(${1//[[:space:]]/|})(\.$2)?\$"
}

# scripts: every file that a shell runs, but for the older ones
scripts() {
	search --exclude='*.md' -lE '^#!(/usr)?/bin/(env )?(ba|da)?sh|^# shellcheck shell=' | without "$older" sh
}

# python_files: every Python module and script, but for the older ones. A shell script may have such a #! in a later line.
python_files() {
	search -m 1 '' | sed -nE 's/^([^:]*\.py):.*/\1/p; s/^([^:]*):#!.*python.*/\1/p' | without "$older_python" py | sort
}

# python_types: runs mypy on one folder at a time, since modules of different folders have the same names.
python_types() {
	local all folder files path flags rc=0
	all=$(python_files)
	for folder in $(xargs dirname <<<"$all" | sort -u); do
		mapfile -t files < <(grep -x "$folder/[^/]*" <<<"$all")
		path=tests/harness/helpers:examples flags=()
		[[ $folder != */file-locks ]] || path+=:tests/mount/files/file-locks
		[[ $folder != tests* ]] || flags=(--allow-untyped-defs --allow-untyped-calls --no-warn-return-any) # tests need no annotations
		MYPYPATH=$path mypy --strict "${flags[@]}" --scripts-are-modules --follow-imports=silent --no-error-summary \
			--cache-dir="$build/mypy-cache" "${files[@]}" || rc=1
	done
	return $rc
}

# keeps_const: no file drops the const of a search's result, which glibc 2.43 makes an error.
keeps_const() {
	local flags
	read -ra flags < <(pkg-config --cflags fuse3 libcjson ncursesw)
	sources core fs tools tests | grep '\.c$' | xargs grep -lE '\b(bsearch|w?memchr|(str|wcs)(r?chr|pbrk|str))\(' |
		xargs gcc -fsyntax-only -std=gnu23 -Wwrite-strings -Werror=discarded-qualifiers -include tests/harness/helpers/const_search.h \
			-D_GNU_SOURCE -D_FILE_OFFSET_BITS=64 -DLOKT_VERSION='""' -DPAGE_FOLDER='""' -I. -Itools/{lokt,demos} -I"$build" "${flags[@]}"
}

# guards_differ: no two headers have the same include guard, since a file could then include only one of them.
guards_differ() {
	sources core fs tools tests | grep '\.h$' | xargs grep -m 1 -H '^#ifndef ' |
		awk -F ':#ifndef ' '$2 in first { print first[$2] " and " $1 " both use the guard " $2; found = 1 } { first[$2] = $1 }
			END { exit found }'
}

# What cppcheck takes for a fault and is none: server_restart() never returns, accept4(2) may be given NULL, and TINTS is
# no tint.
wrong=(nullPointerRedundantCheck:fs/files/{locks/hold,common/text}_file.c memleak:fs/orphans/orphan.c
	nullPointer:fs/supervisor/upgrade/control.c arrayIndexOutOfBoundsCond:tools/demos/mosaic/screen/paint.c)

rc=0
sources core fs tools tests | xargs clang-format --dry-run --Werror || rc=1
keeps_const || rc=1
guards_differ || rc=1
cppcheck --quiet --enable=warning,portability --std=c11 -j 2 -D_GNU_SOURCE -I. -Icore -Itools/{lokt,demos} --library=gnu \
	--include="$(pkg-config --variable=includedir libcjson)/cjson/cJSON.h" "${wrong[@]/#/--suppress=}" \
	--error-exitcode=1 core fs tools || rc=1
scripts | xargs shellcheck || rc=1
python_files | xargs pyflakes3 || rc=1
python_types || rc=1
! gofmt -d examples tests/mount 2>&1 | grep . || rc=1
GOCACHE=$build/go-cache go vet examples/server.go || rc=1
exit $rc
