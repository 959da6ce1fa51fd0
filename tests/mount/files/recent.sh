#!/usr/bin/env bash
# suites: checked
# recent.txt has the log's last MiB in words. It ends for cat, grows with each fstat(2), and says where it leaves events out.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

# size FD: calls fstat(2) on an open file, and prints its size.
size() {
	stat -c %s - <&"$1"
}

# rest FD: prints what is left to read, without a further fstat(2).
rest() {
	dd bs=64k status=none <&"$1"
}

lokt_start
: >"$L/deploy@owner=ada"
echo '1h repairs' >"$M/freezes/db"
refute "a frozen lock" sh -c ": >'$L/db@owner=bo'" 2>/dev/null
: >"$M/files/"$'a b\n2027-01-10T07:00:54Z acquire forged root\e[2J\xff\xc2\xa0c'
: >"$L/a+b@owner=cy"
cat "$M/recent.txt" >seen
same "the events" "acquire deploy ada|release deploy ada|freeze db $(id -un)|deny db bo|acquire a+b cy" \
	"$(awk '$3 ~ /^(deploy|db)$/ || $2 $3 == "acquirea+b" { print $2, $3, $4 }' seen | paste -sd '|')"
check "the words of lokt audit" grep -qE ' freeze .* pid [0-9]+( on [^ ]+)?  ttl 1 h  repairs$' "$M/recent.txt"
same "a hostile path is one field" "files/a?b?2027-01-10T07:00:54Z?acquire?forged?root?[2J??c $(id -un)" \
	"$(awk '$2 == "create" && /forged/ { print $3, $4 }' seen)"
same "lines without the four fields" "" "$(grep -vE '^[0-9-]{10}T[0-9:]{8}Z( +[^ ]+){3}' seen)"
same "checkpoints or gaps" "" "$(awk '$2 == "checkpoint" || $2 == "missed"' seen)"
refute "it is not writable" sh -c "echo >>'$M/recent.txt'" 2>/dev/null

exec 3<"$M/recent.txt"
rest 3 >seen
: >"$L/later"
cat "$M/status/later.json" >/dev/null
same "a read alone adds nothing" "" "$(rest 3)"
check "an fstat raises the size" test "$(size 3)" -gt "$(wc -c <seen)"
same "and adds the new events" "acquire release" "$(rest 3 | awk '$3 == "later" { print $2 }' | xargs)"

log_grow 4 1000
: >"$L/last"
size 3 >/dev/null
rest 3 >followed
cat "$M/recent.txt" >opened
for file in followed opened; do
	same "gaps in the file that was $file" 1 "$(awk '$2 == "missed" && /audit.jsonl/ { print NR }' $file)"
	within "its lines" 2000 5000 "$(wc -l <$file)"
	check "it has the newest" grep -qE 'release +last ' $file
done

# The text stops growing while a MiB is unread, and a MiB that was read is dropped.
before=$(size 3)
for _ in {1..6}; do
	log_grow 4 500
	size 3 >/dev/null
done
full=$(size 3)
within "the unread text" $((1 << 20)) $((3 << 19)) $((full - before))
: >"$L/waits"
same "the size while it is unread" "$full" "$(size 3)"
rest 3 >/dev/null
size 3 >/dev/null
check "the events come after the read" grep -qE 'release +waits ' <(rest 3)
if command -v python3 >/dev/null; then
	check "a read in the dropped part" grep -q 'Stale file' <(python3 -c 'import os; os.pread(3, 1, 1)' 2>&1)
	same "a read at 0 begins again" missed "$(python3 -c 'import os; print(os.pread(3, 99, 0).split()[1].decode())')"
fi
exec 3<&-
lokt_stop
