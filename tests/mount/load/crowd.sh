#!/usr/bin/env bash
# 2,000 waiters at one lock.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

crowd=2000 first=600
[ "$(ulimit -u)" = unlimited ] || [ "$(ulimit -u)" -gt $((crowd * 2)) ] || skip "ulimit -u is too low"

# The daemon's memory in KiB; its threads; its CPU time in clock ticks.
memory() {
	# Pages of the program do not count. /proc/PID/status would lag by up to 64 pages before Linux 6.2.
	awk '/^(Anonymous|Pss_Shmem):/ { kib += $2 } END { print kib }' "/proc/$D/smaps_rollup"
}
threads() {
	awk '/^Threads/ { print $2 }' "/proc/$D/status"
}
ticks() {
	sed 's/.*) //' "/proc/$D/stat" | awk '{ print $12 + $13 }'
}
# idle SECONDS: it uses no CPU for so long.
idle() {
	local before
	before=$(ticks)
	sleep "$1"
	[ "$(ticks)" = "$before" ]
}
# waiters NUMBER: so many wait. The status of a crowd would leave free memory in the daemon, and the metrics leave little.
waiters() {
	grep -qx "lokt_waiters $1" "$M/metrics"
}
# gather NUMBER NAME ALL: a crowd waits for the name. Returns once ALL wait for any name and the daemon is idle.
gather() {
	"$CROWD" wait "$1" "$L/$2@owner=w" >"$T/crowd.$2" & # a waiter keeps its label, so the user's name would count
	gathered=$!
	# Reading the metrics while waiters arrive would leave holes between them in the daemon's heap.
	wait_until 30 grep -q started "$T/crowd.$2" || fail "the crowd did not start: $(cat "$T/crowd.$2")"
	wait_until 30 idle 0.2 || fail "the daemon stays busy with the crowd"
	wait_until 30 waiters "$3" || fail "$3 do not wait: $(grep ^lokt_waiters "$M/metrics")"
	wait_until 10 idle 0.2 || fail "the daemon is busy with nothing"
}

# looks: reads the status of a held name 200 times, and sets `spent` to the daemon's clock ticks for that.
looks() {
	local before i
	hold beside y@ttl=1h
	queue waits y
	before=$(ticks)
	for ((i = 0; i < 200; i++)); do
		[[ $(<"$M/status/y.json") = *'"state":"held"'* ]] || fail "y is not held"
	done
	spent=$(($(ticks) - before))
	let_go "$beside"
	granted "$waits"
	let_go "$waits"
}

# Debian's kernel gives a heap huge pages, so it grows by 2 MiB at once. PR_SET_THP_DISABLE (41) keeps the pages small.
need python3
cat >"$T/small-pages" <<EOF
#!/usr/bin/env python3
import ctypes, os, sys
assert ctypes.CDLL(None).prctl(41, *map(ctypes.c_ulong, (1, 0, 0, 0))) == 0
os.execv("$LOKTFS", ["$LOKTFS", *sys.argv[1:]])
EOF
chmod +x "$T/small-pages"
LOKTFS=$T/small-pages lokt_start

looks
alone=$spent

# A first crowd uses up the free memory that the daemon already has. It stays, so each further waiter needs new memory.
hold first_holder z
hold holder x
gather $first z $first
first_gathered=$gathered
# The first check for deadlocks comes after 500 ms of waiting. Its thread then takes 70 KiB once.
wait_until 30 idle 1 || fail "the daemon is busy with nothing"
before=$(memory)
gather $crowd x $((first + crowd))
each=$((($(memory) - before) * 1024 / crowd))
echo "a waiter costs $each bytes"
# Its claim takes 288 bytes, libfuse's request 144, its hold 80, and the shared memory 64. Whole pages add up to 2 for each
# region that grows. Any of these allocations grows in steps of 16.
grep -q __asan_init "$LOKTFS" || [ $each -lt 588 ] || fail "a waiter costs $each bytes"
let_go "$first_holder"
wait $first_gathered || fail "the first crowd: $(cat "$T/crowd.z")"
same "no thread is parked but the one that inspects processes" 2 "$(threads)"

for ((seconds = 0; ; seconds++)); do
	idle 1 && break
	((seconds < 30)) || fail "the daemon keeps using the processor while all wait"
done

# The status of another name costs about what it does without the crowd.
looks
within "clock ticks for 200 looks, against $alone alone" 0 $((4 * alone + 30)) "$spent"

status x '.waiters[].pid' >"$T/queue"
status x '.waiters[].position' >"$T/positions"
check "positions count up" cmp "$T/positions" <(seq $crowd)
begin=$(now_ms)
let_go "$holder"
wait $gathered || fail "the crowd: $(cat "$T/crowd.x")"
echo "$crowd served in $(($(now_ms) - begin)) ms"
check "everybody was served" grep -qx "crowd good $crowd bad 0 " "$T/crowd.x"
jq -r 'select(.event == "acquire" and .name == "x") | .pid' "$M/audit.jsonl" |
	tail -n $crowd >"$T/served"
check "in the order of the queue" cmp "$T/queue" "$T/served"
check "free afterwards" state_is x free
cat "$M/audit.jsonl" >"$T/log"
same "every acquire has its end" "$(grep -c '"event":"acquire"' "$T/log")" \
	"$(grep -cE '"event":"(release|auto-prune)"' "$T/log")"
verify_chain "$T/log"
