#!/usr/bin/env bash
# suites: checked
# 32-bit programs can take locks too. Their opens lack O_LARGEFILE, like the kernel's own opens to read a file's flags (see
# look.sh).
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

${CC:-cc} -m32 -nostdlib -static -O1 -o "$T/narrow" "$lib_tree/tests/harness/helpers/narrow.c" 2>"$T/cc" ||
	skip "no 32-bit programs can be built here: $(<"$T/cc")"
"$T/narrow" /dev/null </dev/null 2>&1 || skip "no 32-bit programs run here"

lokt_start
mkfifo "$T/go"
"$T/narrow" "$L/x" <"$T/go" &
narrow=$!
exec 9>"$T/go"
wait_until 5 state_is x held || fail "it does not hold the lock"
same "it has it" $narrow "$(status x .holder.pid)"
exec 9>&-
wait $narrow || fail "it got no lock, but error $?"
wait_until 5 state_is x free || fail "the lock stays"
