#!/usr/bin/env bash
# Names that were used once do not pile up on a kernel that cannot be asked to forget them.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/names-lib.sh" || exit 1

echo 6.1 >"$T/older"
with_library older
lokt_start
names_level_off
lokt_stop
