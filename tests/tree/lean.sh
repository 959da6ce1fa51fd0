#!/usr/bin/env bash
# lokt loads neither ncurses nor libcrypto at its start. See tools/lokt/base/library.h.
#
#	lean.sh LOKT
set -eu -o pipefail

symbols=$(objdump -T "$1")
if grep -E 'NCURSES|OPENSSL' <<<"$symbols"; then
	echo "lokt links these names; add them to tools/lokt/base/terminal.h or tools/lokt/base/digest.c"
	exit 1
fi
