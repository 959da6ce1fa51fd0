#!/usr/bin/env bash
# suites: checked
# Simulates a power failure right after the server begins a new log file, for each reason that it has to begin one. The
# state must survive, although no later log line has synced the file.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/power-lib.sh" || exit 1

need jq tar
with_library fault
: >fault

newest() {
	local files=("$S"/log.*.jsonl)
	head -n 1 "${files[-1]}"
}

# is_replaced: a lock is granted, and the newest file is no longer the one that `before` began.
is_replaced() {
	local now
	"$TRY" "open:rw:$L/probe@try" close && now=$(newest) && [ "$now" != "$before" ]
}

# survives WHAT [LEASE…]: the power fails. The newest file's checkpoint and the leases are still there, and tokens grow.
survives() {
	local checkpoint token lease
	wait_until 10 is_replaced || fail "$1: no new file"
	token=$(jq .token <"$L/probe")
	checkpoint=$(newest)
	cut
	[[ $(cat "$S"/log.*.jsonl | tr -d '\0') = *"$checkpoint"* ]] || fail "$1: the new file is lost"
	for lease in "${@:2}"; do
		state_is "$lease" held || fail "$1: the lease $lease is lost"
	done
	[ "$(jq .token <"$L/probe")" -gt "$token" ] || fail "$1: the tokens go back"
	before=$(newest)
}

before=
lokt_start
survives "the first file"

before= # a new boot skips the tokens that the last file vouched for
survives "a new block of tokens"

echo 1h >"$M/leases/kept"
rm "$S"/log.*.jsonl
survives "deleted files" kept

printf '%12d%12d\n' 0 5 >fault # each sync fails; see fault.c
refute "a lease without a sync" eval ': >"$M/leases/unsynced"'
: >fault
survives "a failed sync" kept

"$TRY" "open:rw:$L/damaged" close >/dev/null
lokt_stop
sed -i 's/"damaged"/"damages"/' "$S"/log.*.jsonl
sync -f "$S"
lokt_start
survives "a damaged line" kept

# An empty directory covers the disk for a while, and the server returns to its own log.
mkdir -m 700 "$T/cover"
mount --bind "$T/cover" "$S"
wait_until 10 eval '"$TRY" "open:rw:$L/probe@try" close && grep -q probe "$S"/log.*' || fail "the log does not move"
echo 1h >"$M/leases/early"
umount -l "$S"
survives "a takeover" kept early

cat /dev/zero >"$S/ballast" 2>/dev/null
sync -f "$S"
is_reused() {
	"$CROWD" churn 1 50 "$L" && grep -qx 'lokt_log_disk_full 1' "$M/metrics"
}
wait_until 10 is_reused || fail "no file is reused"
survives "a reused file" kept early

lokt_stop
lokt_forget
rm -r "${S:?}"/*
tar -xzf "$lib_tree/tests/promises/formats/format-3.tgz" --no-same-owner --strip-components=1 -C "$S" state 2>/dev/null || fail "no sample"
sync -f "$S"
before=$(newest)
lokt_start
checkpoint=$(newest)
[ "$checkpoint" != "$before" ] || fail "no file in the new format"
cut
check "the file in the new format" grep -qxF "$checkpoint" "$S"/log.*.jsonl
check "the sample's freeze" test -e "$M/freezes/@all"
lokt_stop
