#!/usr/bin/env bash
# suites: checked
# guard --reenter finds a hold whose guard has returned, although a guard of another name has replaced LOKT_TOKEN.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M
mkfifo go
cat >script <<'END'
"$1" guard other -- sh -c ': <go; exec "$0" guard outer --reenter --try -- ./work outer' "$1" &
END

# The outer guard has to wait, so that no process of its job has the same start time as the holder.
hold rival outer
"$LOKT" guard outer -q -- sh script "$LOKT" 2>outer.err &
guards["outer"]=$!
wait_until 5 lib_waits $! outer || fail "the outer guard does not wait"
sleep 0.05
let_go "$rival"
returns outer 0
: >go
works outer
finish outer
