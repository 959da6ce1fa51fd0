#!/usr/bin/env bash
# 2,000 waiters at one lock.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

crowd=2000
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
# waiters NUMBER: so many wait for x.
waiters() {
	[ "$(status x '.waiters | length')" = "$1" ]
}
# gather NUMBER: a crowd waits for x.
gather() {
	: >"$T/crowd"
	"$CROWD" wait "$1" "$L/x" >"$T/crowd" &
	gathered=$!
	wait_until 30 grep -q started "$T/crowd" || fail "the crowd does not start"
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

# The daemon remembers the last 512 processes, however many wait.
for _ in {1..512}; do
	(: <"$L/x") || fail "a process gets no lock"
done

looks
alone=$spent

# A first crowd brings what the daemon keeps anyway: buffers, and the heap's first growth.
hold holder x
gather 200
wait_until 10 waiters 200 || fail "200 do not wait"
let_go "$holder"
wait $gathered || fail "the first crowd: $(cat "$T/crowd")"

hold holder x
before=$(memory)
gather $crowd
sleep 1 # for the last of them to be in its open; who is not yet costs nothing yet
wait_until 2 idle 0.2 || fail "the daemon is busy with nothing"
each=$((($(memory) - before) * 1024 / crowd))
wait_until 20 waiters $crowd || fail "$(status x '.waiters | length') of $crowd wait"
echo "a waiter costs $each bytes"
# It is about 490. On a busy machine the daemon may grow by some tens of KiB more, which is 25 bytes for each.
grep -q __asan_init "$LOKTFS" || [ $each -lt 600 ] || fail "a waiter costs $each bytes"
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
wait $gathered || fail "the crowd: $(cat "$T/crowd")"
echo "$crowd served in $(($(now_ms) - begin)) ms"
check "everybody was served" grep -qx "crowd good $crowd bad 0 " "$T/crowd"
jq -r 'select(.event == "acquire" and .name == "x") | .pid' "$M/audit.jsonl" |
	tail -n $crowd >"$T/served"
check "in the order of the queue" cmp "$T/queue" "$T/served"
check "free afterwards" state_is x free
cat "$M/audit.jsonl" >"$T/log"
same "every acquire has its end" "$(grep -c '"event":"acquire"' "$T/log")" \
	"$(grep -cE '"event":"(release|auto-prune)"' "$T/log")"
verify_chain "$T/log"
