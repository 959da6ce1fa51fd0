#!/usr/bin/env bash
# suites: checked
# An unreadable block in a cluster host's copy of the log costs only the lines in that block. The host keeps its holds in
# an upgrade or a crash, and mounts again.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

need jq
is_stored() {
	[ "$(stored_log | tail -n 1)" = "$(tail -n 1 "$M/audit.jsonl")" ]
}
# fill: logs some blocks of lines, and waits until the disk has them.
fill() {
	local i
	for ((i = 0; i < 50; i++)); do
		: <"$L/filler" || fail "no grant"
	done
	catch_up "${M##*/}"
	wait_until 10 happened '.event == "release" and .name == "catch-up"' && wait_until 10 is_stored ||
		fail "the copy is not written"
}
# spoil first|middle|last: that block of the newest file cannot be read any more.
spoil() {
	local inode size
	read -r inode size < <(stat -c '%i %s' "$(lib_stored | tail -n 1)")
	local -A at=([first]=0 [middle]=$((size / 2)) [last]=$((size - 1)))
	printf '%12d' 0 0 0 0 0 0 0 "$inode" $((at[$1] / 4096)) 1<>"$T/fault"
}
# carries_on WHAT: the host grants, has each line once, lacks no more lines than touch one block, and names the disk.
carries_on() {
	wait_until 20 serving "${M##*/}" || fail "$1: the host does not serve"
	lokt_started
	check "$1: a grant" "$LOKT" guard after -- true
	cat "$M/audit.jsonl" >"$T/log" || fail "$1: the log cannot be read"
	same "$1: the order of the lines" true "$(jq -s 'map(.seq) | . == unique' "$T/log")"
	within "$1: lost lines" 0 20 "$(jq -s 'last.seq - length' "$T/log")"
	refute "$1: etcd counts as restored" happened '.event == "recover"'
	check "$1: the warning" wait_until 5 \
		grep -qs "cannot read a part of the log in $S" "$T/daemon.log" "$LOKT_CRASHLOG/syslog"
	"$LOKT" doctor >"$T/said"
	check "$1: doctor" told 'check the disk'
}
# restarts BLOCK COMMAND...: a new host has a holder and a reader, and gets another server from the command.
restarts() {
	host_start "$1" "cluster=$1"
	hold holder job
	fill
	cat "$M/audit" >"$T/followed" &
	local reader=$!
	wait_until 10 cmp -s "$T/followed" "$M/audit.jsonl" || fail "$1: the reader lags"
	spoil "$1"
	check "$1: a new server" "${@:2}"
	carries_on "$1"
	check "$1: the hold" state_is job held
	check "$1: the reader continues" wait_until 10 grep -q '"name":"after"' "$T/followed"
	die TERM "$reader"
	verify_chain "$T/followed"
	let_go "$holder"
	lokt_stop
}

etcd_start 1
: >"$T/fault"
with_library fault
restarts first "$LOKTFS" --upgrade "$T/first"
restarts middle lokt_die
restarts last "$LOKTFS" --upgrade "$T/last"

for block in first last; do
	host_start "mount-$block" "cluster=mount-$block"
	fill
	lokt_stop
	spoil $block
	host_start "mount-$block" "cluster=mount-$block"
	carries_on "a mount, $block"
	lokt_stop
done
