#!/usr/bin/env bash
# suites: once long
# lokt demo mosaic on three hosts: the picture is whole whichever host fails, and a host's workers return with it.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/painters.sh" || exit 1
. "$lib_tree/tests/harness/terminal.sh" || exit 1

mounts=(--mount "$T/a" "--mount=$T/b" --mount "$T/c")
small=(--grid 6x3 --tile 2 --workers 6 --tile-delay 0 --chunk-size 6)
# A slow machine must neither end a session nor let the long mosaic finish before the last fault.
slowness=${LOKT_TEST_PATIENCE:-1}
session=session_ttl=${slowness}s

# holder_stop HOST: stops a worker of $run that holds a lock on that host, and sets `holder`.
holder_stop() {
	local pids=()
	read -ra pids <"/proc/$run/task/$run/children"
	[ ${#pids[@]} -gt 0 ] || return
	pids=("${pids[@]/#//proc/}")
	[[ $(find "${pids[@]/%//fd}" -lname "$T/$1/locks/*") =~ ^/proc/([0-9]+) ]] || return
	holder=${BASH_REMATCH[1]}
	kill -STOP "$holder"
	wait_until 5 lib_stopped "$holder"
	[[ $(readlink "/proc/$holder/fd"/*) = *"$T/$1/locks/"* ]] && return
	kill -CONT "$holder"
	return 1
}

# caught HOST: the holder is stopped on that host, or the mosaic has ended.
caught() {
	holder_stop "$1" || { holder= && gone "$run"; }
}

# survives NAME HOST FAULT [FLAG…]: the command FAULT strikes while a worker of the host has the lock.
survives() {
	local delay=15
	name=$1 holder=
	on "$2"
	until [ "$holder" ]; do
		"$LOKT" demo mosaic "${mounts[@]}" "${small[@]}" --dir "$T/$name" --name "$name" --ttl 1m --chunk-delay ${delay}ms \
			"${@:4}" </dev/null >"$T/out" 2>&1 &
		run=$!
		wait_until 10 caught "$2" || fail "$name does not begin: $(<"$T/out")"
		[ "$holder" ] || wait "$run" || fail "$name: $(<"$T/out")"
		delay=$((delay * 3)) # a slow machine needs longer to catch a holder
	done
	$3
	kill -CONT "$holder"
	wait "$run" || fail "$name: $(<"$T/out")"
	refute "no worker gives up" grep 'gave up' "$T/out"
	check "$name: the same picture" cmp "$T/alone/mosaic.ppm" "$T/$name/mosaic.ppm"
}

# painted_after HOST LINES: the host has a tile in the long mosaic after so many lines.
painted_after() {
	tail -n "+$(($2 + 1))" "$T/long/mosaic.ledger.jsonl" | grep -q "\"host\":\"$1\""
}

paints() {
	wait_until 15 painted_after "$1" "$(tiles long)" || fail "$1 does not paint: $(screen)"
}

host_kill() {
	local pids
	mapfile -t pids < <(jq '.daemon | .pid, .supervisor_pid' "$M/status.json")
	kill -STOP "${pids[@]}"
	kill -KILL "${pids[@]}"
}

host_unmount() {
	lokt_started
	check "unmount" fusermount3 -uz "$M"
}

leader_pause() {
	etcd_pause "$leader"
}

host_colours() {
	tm capture-pane -e -p -t show | grep -v ' host ' | grep -q '8;2;240;190;40m'
}

lokt_start
code 0 demo mosaic --mount "$M" --dir "$T/alone" "${small[@]}"
etcd_start 3
leader=$(etcd_leader)
ETCD_OPTIONS=${ETCD_OPTIONS//127.0.0.1/localhost} # the hosts a and b look up the name of etcd
host_start a "$session"
host_start b "$session"
# Pausing the leader causes an election, and cuts off this host.
ETCD_OPTIONS=etcd=${ETCD_URLS[leader]} host_start c "$session"
host_start other cluster=other

for pair in 'a m' 'm a' 'a other'; do
	code 1 demo mosaic --dir "$T/refused" --mount "$T/${pair% *}" --mount "$T/${pair#* }"
	told 'do not share their locks'
done
code 1 demo mosaic --dir "$T/refused" "${mounts[@]}" --mount "$T/b/locks"
told 'given twice'
code 64 demo mosaic --dir "$T/refused" "--mount=$T/"{0..9}
refute "a refusal makes no files" test -e "$T/refused"
lokt_stop

# This mosaic outlasts all the faults.
shows 120x30 env -u NO_COLOR COLORTERM=truecolor "$LOKT" demo mosaic "${mounts[@]}" --dir "$T/long" --name long \
	--grid 64x48 --tile 1 --workers 3 --tile-delay $((300 * slowness))ms --fps 10
sees 'host .* c  serving +[1-9]'
press h
wait_until 10 host_colours || fail "no tile has the colour of b"

survives killed a host_kill
sees 'host .* a  away'
check "the figures say so" jq -es 'last.hosts | map(.name) == ["a", "b", "c"] and (map(.tiles) | add) == 18' \
	"$T/killed/mosaic.stats.jsonl"
press f
sees 'FROZEN'
sees '[0-9]  freeze 10 s'
press u
check "the dead mount is cleared" fusermount3 -uz "$M"
host_start a "$session"
paints a

survives unmounted b host_unmount --two-phase
wait_until 10 lokt_ended || fail "the mosaic keeps the daemon of b alive"
host_start b "$session"
paints b

survives cut c leader_pause
sees 'host .* c  (stalled|joining)'
etcd_resume "$leader"
paints c

sees 'chain +intact'
sees 'workers +3'
press q
ended 130
on a
# shellcheck disable=SC2016 # for jq
check "the ledger names the host of each hold" jq -es --slurpfile log <(cat "$T"/[abc]/audit.jsonl) \
	'map([.token, .host]) - ($log | map(select(.event == "acquire") | [.token, .host])) == []' "$T/long/mosaic.ledger.jsonl"
