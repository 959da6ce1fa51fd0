#!/usr/bin/env bash
# suites: checked
# Checks that a job which ends while the daemon is down frees its lock. The next daemon waits a second for the job's
# outcome, and requests for that lock wait meanwhile.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
skip_on_cluster 'There are no orphans'
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1
export LOKT_MOUNT=$M

lokt_start
guard good --every 1h --retry 1ms -- sh -c './work good; exit 0'
guard bad --every 1h --retry 1ms -- sh -c './work bad; exit 3'
guard mute --grace 1m -- sh -c './work mute; exit 0'
lokt_stop
kill -KILL "$(<good.pid)" "$(<bad.pid)" "$(<mute.pid)"
returns good 0
returns bad 3
returns mute 0
courier_stop mute # as in a container that never sees the next mount
lokt_launch
"$LOKT" guard good --every 1h --retry 1ms --try -- touch good.again 2>/dev/null
"$LOKT" guard bad --every 1h --retry 1ms --try -- touch bad.again
refute "a good job is repeated" test -e good.again
check "a failed job is repeated" test -e bad.again
outcome_is good "[0,null]"
check "a try gets the lock of an ended job" "$LOKT" guard mute --try -- true

# No request fails for a hold that nobody has, whatever it asks for, and although the server crashes meanwhile.
exec 5<>"$L/a+b" 6<>"$L/pool@slots=2" 7<>"$L/brief" 8<>"$L/leased" 9<>"$L/resized@slots=2"
lokt_stop
exec 5>&- 6>&- 7>&- 8>&- 9>&-
lokt_launch
declare -A asks
for spec in locks/b+c@try locks/pool@slots=2,take=2,try locks/brief@timeout=1ms leases/leased locks/resized@slots=3,try; do
	bash -c ': >"$1"' - "$M/$spec" &
	asks[$spec]=$!
done
wait_until 5 happened '.event == "acquire" and .slots == 3' || fail "a pool cannot change its size"
lokt_die
for spec in "${!asks[@]}"; do
	wait "${asks[$spec]}" || fail "$spec is refused"
done

# The commands that test a lock wait as well.
for line in '3 exists ended' '0 wait ended -w 0' '0 why ended' '3 unlock ended --force' '0 unmount'; do
	exec 5<>"$L/ended"
	lokt_stop
	exec 5>&-
	lokt_launch
	# shellcheck disable=SC2086 # the code and the arguments
	code $line
done
