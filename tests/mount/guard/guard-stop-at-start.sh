#!/usr/bin/env bash
# suites: checked long
# A guard that may wait runs its job once, whichever of its calls to the mount the daemon's stop comes before.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/named-lib.sh" || exit 1
need strace pgrep
strace -o /dev/null true || skip "no ptrace here"

# interrupted CODE CALL PATH ARGUMENT…: guard pauses after its first such call for that file. Meanwhile $rival lets go, and the daemon
# stops. It comes back later, and guard exits with this code.
interrupted() {
	local tracer code=0
	rm -f ran trace
	ASAN_OPTIONS=detect_leaks=0 strace -o trace -P "$3" -e "trace=$2" -e "inject=$2:signal=STOP:when=1" \
		"$LOKT" guard "${@:4}" --mount "$M" --timeout 5m -- sh -c 'grep ^SigBlk /proc/self/status >>ran' 2>said &
	tracer=$!
	wait_until 10 grep -qs 'stopped by SIGSTOP' trace || fail "$*: guard does not get there: $(cat trace said)"
	[ -z "$rival" ] || let_go "$rival"
	lokt_stop
	kill -CONT "$(pgrep -P $tracer)"
	wait_until 10 eval 'grep -q "waiting up to a minute" said || lib_dead $tracer'
	${comeback:-lokt_start}
	wait $tracer || code=$?
	same "$*: the exit code, after: $(<said)" "$1" $code
}

# runs CALL PATH ARGUMENT…: as interrupted, and the job runs once, with no signal blocked by guard.
runs() {
	interrupted 0 "$@"
	same "$*: the runs of the job" "$(grep ^SigBlk /proc/self/status)" "$(<ran)"
}

lokt_start
lock=$L/x@timeout=300000ms summary=$M/status/@mount.json
hold rival x
runs openat "$lock" x # the first attempt has found the lock in use
hold rival x
runs openat "$L/x@ttl=none,timeout=300000ms" x --no-fork
rival=''
runs openat "$lock" x  # it has the grant
runs pread64 "$lock" x # it has read its token
runs openat "$summary" x --grace 5m

# restarts: no daemon stays for the second in which it would keep the unused grant for an outcome.
restarts() {
	for _ in {1..40}; do
		lokt_launch
		sleep 0.6
		! happened '.event == "acquire" and .name == "again" and .token > $first' --argjson first "$first" || return 0
		lokt_stop
	done
	fail "guard waits behind its own unused grant"
}
first=$(($(jq .token <"$L/token") + 1))
comeback=restarts runs openat "$L/again@timeout=300000ms" again

# A check that the stop has cut short is made again.
named_pool gpu a b
runs close "$summary" gpu --take 2
interrupted 1 close "$summary" gpu --exclusive
told "cannot keep other jobs out"
