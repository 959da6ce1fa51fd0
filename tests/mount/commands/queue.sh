#!/usr/bin/env bash
# suites: checked
# lokt queue lists, cancels and advances waiters, which show their reasons. Their places survive a crash of the server.
# shellcheck disable=SC2154 # hold and queue set their variables
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/named-lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M
me=$(id -un)

# waits VAR NAME COMMAND…: starts a command with its errors in VAR.err, and waits until one more request stands in the queue.
waits() {
	local before
	before=$(status "$2" '.waiters | length')
	"${@:3}" 2>"$1.err" &
	printf -v "$1" %s $!
	wait_until 10 jq -e ".waiters | length > $before" "$M/status/$2.json" || fail "it does not wait: $(<"$1.err")"
}

# is_cancelled VAR: that command exits with 2, and says who has cancelled it.
is_cancelled() {
	wait "${!1}"
	same "the exit code of $1" 2 $?
	check "$1 names the user: $(<"$1.err")" grep -qF "was not granted: $me has cancelled this request" "$1.err"
}

# ---- the list ----
code 0 queue db
told "nobody waits for db"
hold holder db
waits thesis db "$LOKT" guard db --reason ' 50%, a/b: %2C ' -- true
waits lease db "$LOKT" lock db 1h --wait -q --reason smoke
waits deploy db "$LOKT" guard db --latest -E 0 -q -- touch ran
queue file 'db@reason=a%2cb'
same "the reasons" '["50%, a/b: %2C","smoke",null,"a,b"]' "$(status db '[.waiters[].reason]' -c)"
code 0 queue db
same "the order" "$thesis $lease $deploy $file" "$(grep -oP 'pid \K\d+' said | xargs)"
for command in queue status why; do
	"$LOKT" $command db >said
	told 'reason "smoke"'
done
expect 'open EINVAL' "open:rw:$L/db@reason=a, b"
check "why teaches the comma: $(<"$M/why")" grep -q %2C "$M/why"

# ---- cancel ----
code 3 queue db --cancel "$holder"
check "the hold stays" state_is db held
code 64 queue db --cancel ada
code 64 queue db --cancel 1 --first 2
code 0 queue db --cancel "$deploy"
is_cancelled deploy
code 0 queue db --cancel "$lease"
is_cancelled lease
check "rm" rm "$L/db@waiter=$file"
refused "$file" ECANCELED
same "the log" 3 "$(count ".event == \"cancel\" and .by_uid == $UID")"
refute "a cancelled job has run" test -e ran
code 64 kill "$thesis"
told "lokt queue NAME --cancel $thesis"
code 64 cancel db "$thesis" --mount "$M"
told "lokt queue db --cancel $thesis"

# A request that a later one replaces is not cancelled.
waits older db "$LOKT" guard db --latest -E 0 -q -- true
"$LOKT" guard db --latest -- true 2>newer.err &
newer=$!
wait "$older" || fail "-E does not apply to a replaced request: $(<older.err)"
code 0 queue db --cancel $newer
is_cancelled newer

if unshare -rpf true 2>/dev/null; then
	waits inside db unshare -rpf "$LOKT" guard db --latest -E 0 -q --reason boxed -- true
	code 0 queue db --cancel "$(status db '.waiters[] | select(.reason == "boxed") | .pid')"
	is_cancelled inside
fi
let_go "$holder"
wait
check "the reason of the hold" happened '.event == "reason" and .detail == "50%, a/b: %2C"'
same "its lines" 1 "$(count '.event == "reason"')"

# ---- first: a card stands idle for an urgent request, also through a crash ----
named_pool gpu 0 1
hold one gpu
hold two gpu
queue small gpu
queue urgent gpu@take=2
code 0 queue gpu --first "$urgent"
code 0 queue gpu
told "put first"
let_go "$one"
lokt_die
same "the places" "[$urgent,$small]" "$(status gpu '[.waiters[].pid]' -c)"
let_go "$two"
gets "$urgent" gpu 0,1
refute "a holder is put first" eval 'echo "gpu@waiter=$urgent first" >"$M/renew"'
let_go "$urgent"
granted "$small"
let_go "$small"

# ---- fair names in an export ----
same "without a fair name" 4 "$("$LOKT" export | jq .version)"
code 64 declare gpu.0 --fair
code 0 declare gpu --fair
code 0 declare gpu --overdue-after 1d
code 0 status gpu
told "; fair"
same "with one" 5 "$("$LOKT" export | jq .version)"
code 0 declare gpu --no-fair
same "after --no-fair" 4 "$("$LOKT" export | jq .version)"
for version in 4 5; do
	sample=$lib_tree/tests/promises/formats/export-$version.json
	rm -f "$M"/declared/* "$M"/freezes/*
	jq 'del(.sha256) | .leases = [] | .freezes = []' "$sample" >declarations
	code 0 import declarations
	same "the declarations of version $version" "$(jq -c .declarations "$sample")" "$("$LOKT" export | jq -c .declarations)"
done
