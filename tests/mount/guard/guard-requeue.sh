#!/usr/bin/env bash
# suites: checked
# Checks that a waiting guard or lock survives a restart of the daemon. A paused waiter with --latest must not displace a
# newer one when it resumes.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M

# waiter NAME COMMAND LOCK ARGUMENT…: starts a lokt that waits for the lock.
waiter() {
	"$LOKT" "${@:2}" >/dev/null 2>"$1.err" &
	guards[$1]=$!
	wait_until 5 lib_waits $! "$3" || fail "$1 does not wait: $(<"$1.err")"
}

for end in lokt_stop lokt_kill; do
	code 0 lock x 1h --owner other
	waiter job guard x -- touch ran
	waiter lease lock x 1h --timeout 1h --shared
	waiter latest guard x --latest -- false
	$end
	returns latest 1
	says job "waiting up to a minute for its restart"
	lokt_start
	wait_until 5 lib_waits "${guards[job]}" x && wait_until 5 lib_waits "${guards[lease]}" x || fail "they do not queue again"
	code 0 unlock x --owner other
	returns lease 0
	code 0 unlock x
	returns job 0
	check "the job ran" rm ran
done

# The line at which the wait began is rotated out.
rotate() {
	local seq
	seq=$(jq .log.seq "$M/status.json")
	until (($(head -n 1 "$M/audit.jsonl" | jq .seq) > seq + 1)); do
		for _ in {1..50}; do : <"$L/busy"; done
	done
}
lokt_stop
S=$T/used # another log, which has rotated too and has higher numbers
lokt_forget
lokt_start audit_max=32K
for _ in {1..600}; do : <"$L/busy"; done
lokt_stop
S=$T/small
lokt_forget
lokt_start audit_max=32K
code 0 lock x 1h --owner other
waiter patient guard x -- touch ran
rotate
lokt_stop
lokt_start audit_max=32K
wait_until 5 lib_waits "${guards[patient]}" x || fail "it does not queue again after a rotation: $(<patient.err)"
lokt_stop
S=$T/used
lokt_forget
lokt_start audit_max=32K
returns patient 1
says patient "another log or cluster"

code 0 lock x 1h --owner other
waiter elsewhere guard x -- touch ran
waiter impatient guard x -w 5 -- touch ran
lokt_stop
wait "${guards[impatient]}"
within "the exit code when the timeout ends first" 1 2 $?
S=$T/other
lokt_start
returns elsewhere 1
says elsewhere "another log or cluster"
refute "a job ran on another log" test -e ran

# ---- --latest ----

# pause NAME: stops that waiter until the mount has forgotten it.
pause() {
	kill -STOP "${guards[$1]}"
	wait_until 5 happened '.reason == "cancelled" and .pid == $p' --argjson p "${guards[$1]}" || fail "$1 keeps its place"
}

hold holder deploy
waiter alone guard deploy --latest -- true
pause alone
kill -CONT "${guards[alone]}"
wait_until 5 lib_waits "${guards[alone]}" deploy || fail "the only waiter does not come back: $(<alone.err)"

waiter old guard deploy --latest -- touch old
returns alone 2
pause old
waiter older lock deploy 1h --wait --latest
pause older
waiter new guard deploy --latest -- touch new
kill -CONT "${guards[old]}"
returns old 2
says old "has replaced this one"
let_go "${holder:?}"
returns new 0
kill -CONT "${guards[older]}" # the newer one has come and gone
returns older 2
refute "the old version was deployed" test -e old

# A request without --latest supersedes nobody. One with it does, in any mode.
for passer in "0 --shared" "0 --wait" "2 --latest --shared"; do
	read -r want flags <<<"$passer"
	hold holder deploy
	waiter paused guard deploy --latest -- true
	pause paused
	let_go "$holder"
	# shellcheck disable=SC2086 # several flags
	code 0 guard deploy $flags -- true
	kill -CONT "${guards[paused]}"
	returns paused "$want"
done
