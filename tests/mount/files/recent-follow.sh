#!/usr/bin/env bash
# suites: both
# tail -f on recent.txt loses and repeats no line, whenever the server dies or is upgraded.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

is_uutils tail && skip "the tail of uutils does not follow a file of FUSE"

grants() {
	local n
	for ((n = $1; n <= $2; n++)); do
		: >"$L/n$n"
	done
}

# shown N: each tail has shown the release of that lock.
shown() {
	local file
	for file in *.tail; do
		wait_until 20 grep -qE "release +n$1 " "$file" || fail "$file ends with: $(tail -n 2 "$file")"
	done
}

lokt_start
grants 1 10
tail -n +1 -s 0.02 -f "$M/recent.txt" >gnu.tail 2>&1 &
tails=($!)
if command -v busybox >/dev/null; then
	: >busybox.tail
	busybox tail -n +1 -f "$M/recent.txt" >busybox.tail 2>&1 &
	tails+=($!)
fi
exec 3<"$M/recent.txt"
dd bs=100 count=1 status=none <&3 >halves
shown 10

for last in 100 200 300; do
	grants $((last == 100 ? 11 : last - 99)) $last
	lokt_die
	wait_until 20 backend_serves || fail "the mount does not serve again"
done
shown 300
grants 301 400
check "the upgrade" "$LOKTFS" --upgrade "$M" 3<&- >/dev/null
lokt_started
grants 401 500
shown 500

stat - <&3 >/dev/null
dd bs=64k status=none <&3 >>halves
for file in *.tail halves; do
	same "the grants in $file" "$(seq -f n%g 500)" "$(awk '$2 == "acquire" { print $3 }' "$file")"
	same "its broken lines" "" "$(grep -vE '^[0-9-]{10}T[0-9:]{8}Z( +[^ ]+){3}' "$file")"
	refute "it has a gap" grep -w missed "$file"
done
for pid in "${tails[@]}"; do
	die TERM "$pid"
done
exec 3<&-
lokt_stop

# ---- the log has dropped the lines that a reader's text began with ----
on_cluster && exit 0
rm -r "$S" && lokt_forget
lokt_start audit_max=64K
grants 1 200
exec 3<"$M/recent.txt" 4<"$M/recent.txt"
dd bs=64k status=none <&3 >whole
dd bs=1M count=1 status=none <&4 >unsure # the server cannot know that its reply has arrived
grants 201 230
lokt_die
stat - <&3 >/dev/null && stat - <&4 >/dev/null
dd bs=64k status=none <&3 >>whole
dd bs=64k status=none <&4 >>unsure
same "the end of a reader that had read all" "$(seq -f n%g 190 230)" "$(awk '$2 == "acquire" { print $3 }' whole | tail -n 41)"
same "the end of the other" missed "$(awk 'END { print $2 }' unsure)"
for file in whole unsure; do
	same "the lines that $file repeats" "" "$(grep acquire $file | sort | uniq -d)"
done
