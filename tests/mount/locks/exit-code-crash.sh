#!/usr/bin/env bash
# suites: both kernel
# The exit code that a watched hold has taken survives a crash of the server, and so does the rule that takes a success back.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1

dying x b 0
with_library dying
lokt_start
mkfifo "$T/go"

# ended NAME: prints the exit code of the job's run, once that has ended.
ended() {
	wait_until 15 grep -qs '"last":{' "$M/jobs/$1" || fail "$1 has not ended"
	jq '.jobs[0].last.exit' "$M/jobs/$1"
}

# The server's next reply is that to the opener's FLUSH, so the next server gets the RELEASE.
for code in 0 3; do
	( read -r <"$T/go"; dying r a 1; exit $code ) 9>"$L/job$code@overdue=1h" &
	echo >"$T/go"
	wait $!
	wait_until 5 lib_dead "$D" || fail "the server has not died"
	same "exit $code" $code "$(ended job$code)"
	lokt_started
done

for code in 0 3; do
	( { read -r <"$T/go"; } & exit $code ) 9>"$L/left$code@overdue=1h"
	lokt_die
	echo >"$T/go"
done
same "a child outlives the opener and the server" "null 3" "$(ended left0) $(ended left3)"

( read -r <"$T/go"; exit 0 ) 9>"$L/later@overdue=1h" &
wait_until 15 state_is later held || fail "the job does not begin"
lokt_die
wait_until 15 state_is later held || fail "the job has lost its lock"
echo >"$T/go"
same "an opener that outlives the server" 0 "$(ended later)"
