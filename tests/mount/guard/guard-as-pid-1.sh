#!/usr/bin/env bash
# suites: checked first
# As the first process of a container, a waiting guard or lock ends on SIGTERM, and guard reaps orphans.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

unshare -pf --mount-proc true 2>/dev/null || skip "cannot make a pid namespace"
lokt_start
export LOKT_MOUNT=$M

hold holder first
for command in "guard first -- touch began" "lock first 1h --wait"; do
	# shellcheck disable=SC2086 # words
	unshare -pf --kill-child "$LOKT" $command 2>/dev/null &
	wait_until 5 grep -q '"position":1' "$M/status/first.json" || fail "$command does not wait"
	kill -TERM "$(pgrep -P $!)"
	wait $!
	same "$command after SIGTERM" 143 $?
done
let_go "${holder:?}"
check "nothing is granted afterwards" state_is first free

unshare -pf --mount-proc --kill-child "$LOKT" guard init -- sleep 100 &
wait_until 5 state_is init held || fail "the first process gets no lock"
init=$(pgrep -P $!)
nsenter -t "$init" -p sh -c 'sleep 100 &'
wait_until 5 pgrep -P "$init" -x sleep || fail "guard inherits no orphan"
orphan=$(pgrep -P "$init" -x sleep)
kill "$orphan"
wait_until 5 gone "$orphan" || fail "the orphan stays a zombie"
kill "$init"
wait $!
same "the exit code" 143 $?
