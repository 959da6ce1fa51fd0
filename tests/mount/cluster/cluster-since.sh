#!/usr/bin/env bash
# suites: once
# On a host whose copy of the log has a gap, --since skips old lines and still gives the answers of the whole log. A directory with
# copies of the mount's files is the reference, since no daemon tells lokt there which lines it may skip.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

need jq
[ -r /proc/self/io ] || skip "the kernel does not count the bytes that are read"
# answers MOUNT: what audit and stats say about the period.
answers() {
	"$LOKT" audit --mount "$1" --since "$since" --json
	"$LOKT" stats --mount "$1" --since "$since" --json | command jq -c .names
}
# whole WHAT: the answers are those of the whole log, and the next reader skips most of it.
whole() {
	mkdir -p copy && cat "$M/status.json" >copy/status.json && cat "$M/audit.jsonl" >copy/audit.jsonl
	same "$1" "$(answers "$T/copy" 2>/dev/null)" "$(answers "$M")"
	within "bytes read $1" 1 $(($(stat -c %s copy/audit.jsonl) / 2)) \
		"$(bash -c '"$@" >/dev/null; sed -n "s/^rchar: //p" /proc/$$/io; exit' bash "$LOKT" audit --since "$since")"
}
# is_past SECOND: the clock has reached it.
is_past() {
	((EPOCHSECONDS >= $1))
}
# lines_replaced: after one more write, etcd has a checkpoint in place of the entry $missed.
lines_replaced() {
	dd if=/dev/zero of="$M/files/big" bs=256K count=3 conv=notrunc status=none
	! etcd_ctl get --keys-only "$missed" | grep -q .
}

etcd_start 1 --unsafe-no-fsync
host_start b
code 0 guard early -- true
lokt_stop
host_start a
missed=$(etcd_ctl get --prefix --keys-only --limit 1 --order DESCEND --sort-by CREATE lokt/test/log/)
wait_until 10 lines_replaced || fail "no checkpoint deletes entries"
host_start b
log_grow 4 900
since=@$((EPOCHSECONDS + 1))
wait_until 5 is_past "${since#@}" || fail "the clock stands still"
on a
code 1 guard late -- false
catch_up b
at b
same "the gaps" 1 "$("$LOKT" stats --json | command jq .history.gaps)"
whole "on a host that was away"
code 0 audit late --since "$since"
told "exit 1"
lokt_die
wait_until 15 serving b || fail "b does not serve again"
catch_up b
whole "after a restart"
