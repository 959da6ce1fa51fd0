#!/usr/bin/env bash
# suites: checked long
# A guard that may wait runs its job once, whichever of its calls to the mount the daemon's stop comes before.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
need strace pgrep
strace -o /dev/null true || skip "no ptrace here"

# stops_at CALL PATH NUMBER [rival]: guard pauses at that call for that file. Meanwhile the daemon stops, and later comes back.
stops_at() {
	local tracer rival=''
	rm -f ran trace
	[ -z "${4-}" ] || hold rival x
	ASAN_OPTIONS=detect_leaks=0 strace -o trace -P "$2" -e "trace=$1" -e "inject=$1:signal=STOP:when=$3" \
		"$LOKT" guard x --mount "$M" --timeout 5m -- sh -c 'grep ^SigBlk /proc/self/status >>ran' 2>said &
	tracer=$!
	wait_until 10 grep -qs 'stopped by SIGSTOP' trace || fail "$*: guard does not get there: $(cat trace said)"
	[ -z "$rival" ] || let_go "$rival"
	lokt_stop
	kill -CONT "$(pgrep -P $tracer)"
	wait_until 10 eval 'grep -q "waiting up to a minute" said || lib_dead $tracer'
	lokt_start
	wait $tracer || fail "$*: guard exits with $?: $(<said)"
	same "$*: the runs of the job, with their blocked signals" "$(grep ^SigBlk /proc/self/status)" "$(<ran)"
}

lokt_start
lock=$L/x@timeout=300000ms
stops_at openat "$lock" 1 rival # after the first attempt has found the lock in use
stops_at openat "$lock" 1       # after the grant
stops_at pread64 "$lock" 1      # after guard has read its token
