#!/usr/bin/env bash
# suites: checked long
# Checks that a reader of audit.jsonl gets a complete copy of the log and reaches end of file, however fast the log grows.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

need python3

# grow KIB: the log grows by at least so much.
grow() {
	log_grow 8 $(($1 / 4))
}

# spares_at_most BYTES: of deleted files of the log that the server has open.
spares_at_most() {
	find "/proc/$D/fd" -lname '*/log.* (deleted)' -exec stat -Lc %s {} + | awk -v most="$1" '{ sum += $1 } END { exit sum > most }'
}

# whole FILE SEQ: the copy is one chain, and has that line.
whole() {
	"$LOKT" audit verify "$1" >/dev/null && grep -q "^{\"seq\":$2," "$1"
}

lokt_start audit_max=1M
grow 2000

# On a quiet mount it is an ordinary file.
exec 8<"$M/audit.jsonl"
read -r first <&8
read -r second <&8
same "a shell reads line after line" $(($(jq .seq <<<"$first") + 1)) "$(jq .seq <<<"$second")"
: <"$L/later"
check "a line from after the first read" grep -q later <&8

# Between two reads the log grows by more than a read takes, and all its files are deleted on the way.
seq=$(jq .log.seq "$M/status.json")
exec 8<"$M/audit.jsonl"
for ((i = 0; $(dd bs=256K count=1 status=none <&8 | tee -a "$T/slow" | wc -c) > 0; i++)); do
	((i < 15)) || fail "a slow copy does not end"
	grow 600
done
check "a slow copy is whole" whole "$T/slow" "$seq"
: <"$L/after"
same "two more ends" "" "$(read_all <&8 && read_all <&8)"
check "reading continues after the end" grep -q after <&8
exec 8<&-

# Each open has its own page cache, so sendfile(2) works while the log loses its beginning.
cp "$M/audit.jsonl" "$T/then"
exec 8<"$M/audit.jsonl"
grow 600
check "sendfile(2)" cmp -n "$(wc -c <"$T/then")" "$T/then" <(python3 -c 'import os
while os.sendfile(1, 8, None, 65536): pass')
exec 8<&-

# Under full load.
"$CROWD" churn 64 1000000 "$L" >/dev/null 2>&1 &
load=$!
# shellcheck disable=SC2016 # for the inner shell
for copier in 'cp "$1" "$2"' 'dd if="$1" of="$2" bs=8K status=none' \
	'python3 -c "import shutil, sys; shutil.copyfile(*sys.argv[1:])" "$1" "$2"'; do
	seq=$(jq .log.seq "$M/status.json")
	rm -f "$T/copy" # cp(1) has made it read-only
	check "$copier" sh -c "$copier" sh "$M/audit.jsonl" "$T/copy"
	check "$copier is one chain" "$LOKT" audit verify "$T/copy"
	check "$copier reaches the end" test "$(tail -n 1 "$T/copy" | jq .seq)" -ge "$seq"
done
check "lokt audit verify" "$LOKT" --mount "$M" audit verify
die KILL "$load"
wait_until 5 jq -e '.locks == []' "$M/status.json" >/dev/null || fail "the crowd does not end"

# Readers that never read stop no lock, and take a limited amount of space.
fds=()
for _ in {1..10}; do
	cp -f "$M/audit.jsonl" "$T/then"
	exec {fd}<"$M/audit.jsonl"
	fds+=("$fd")
	[ ${#fds[@]} -gt 1 ] || read -r _ <&"$fd"
	grow 1000
done
grow 2000
check "at most 8 MiB" wait_until 5 spares_at_most $((8 << 20))
check "the newest gets the log as it was at its open" cmp "$T/then" <(cat <&"$fd")
same "the oldest skips to what is left" "$(tail -n 1 "$M/audit.jsonl")" "$(sed -n '$p' <&"${fds[0]}")"
for fd in "${fds[@]}"; do
	exec {fd}<&-
done
check "nothing is kept after their close" wait_until 5 spares_at_most 0
