#!/usr/bin/env bash
# suites: checked first
# A log of a newer format is refused before anything in the state directory is touched: an older program would take
# its lines for damage.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/damage-lib.sh" || exit 1

need jq sha256sum
format=10

# seal PREV BODY: the line of a log whose members are BODY, after the line with the hash PREV.
seal() {
	local body="$2,\"prev\":\"$1\"" h
	h=$(printf '%s%s}' "$1" "$body" | sha256sum)
	printf '%s,"h":"%s"}\n' "$body" "${h%% *}"
}
# later FILE FORMAT: makes its first line one of that format, with an event and values that nobody knows yet.
later() {
	local prev seq
	read -r seq prev < <(head -n 1 "$1" | jq -r '"\(.seq) \(.prev)"')
	seal "$prev" "{\"seq\":$seq,\"ts\":\"later\",\"event\":\"snapshot\",\"format\":$2,\"new\":[true,null,-1.5,{\"a\":{}}]" >"$T/line"
	tail -n +2 "$1" >>"$T/line"
	cat "$T/line" >"$1"
}
# listing: every name in the state directory, with its rights and what is in it.
listing() {
	find "$S" -printf '%P %M %s %T@ %i %l\n' | sort
	find "$S" -type f -exec sha256sum {} + | sort
}
# refuses WHAT: neither a start nor a test before an upgrade goes on from this log.
refuses() {
	local said
	listing >"$T/before"
	said=$("$LOKTFS" -o "state=$S" "$M" 2>&1 </dev/null)
	same "$1: the exit code" 1 $?
	[[ $said = *"$S: it has format $((format + 1)), "*" reads formats up to $format; use the newer loktfs"* ]] ||
		fail "$1: it says: $said"
	same "$1: one line" 1 "$(wc -l <<<"$said")"
	! mounted || fail "$1: it is mounted"
	check "$1: nothing is changed" diff "$T/before" <(listing)
}

lokt_start
echo 1h >"$M/leases/kept@owner=ada"
same "a checkpoint names its format" $format "$(head -n 1 "$M/audit.jsonl" | jq .format)"
lokt_stop
file=$(lib_stored | tail -n 1)
cp -a "$S" "$T/good"

later "$file" $((format + 1))
refuses "a newer log"
mkdir "$S/new.jsonl" # all that a start sets aside by its name, and removes
mkdir "$S/tokens.d" && mv "$S/tokens" "$S/tokens.d" && ln -s nowhere "$S/tokens"
rm -f "$S/lock"
refuses "a newer log with odd files"
rmdir "$S/new.jsonl" && echo half >"$S/new.jsonl"
: >"$S/log.00000000000099999999.jsonl" # begun when the power failed
refuses "a newer log whose last file is empty"

# A program that is tried before an upgrade says the same.
rm -rf "$S" && cp -a "$T/good" "$S"
lokt_start
next=$S/log.00000000000099999999.jsonl
cp "$file" "$next" && later "$next" $((format + 1))
said=$("$LOKTFS" --upgrade -o "state=$S" "$M" 2>&1)
same "an upgrade to an older program: the exit code" 1 $?
[[ $said = *"$S: it has format $((format + 1)), "*"use the newer loktfs"* ]] || fail "an upgrade to an older program: $said"
rm "$next"
lokt_stop

# A format that only damage made newer is damage.
rm -rf "$S" && cp -a "$T/good" "$S"
sed -i "1s/\"format\":$format/\"format\":$((format + 1))/" "$file"
! attributes_work || log_give_up "a damaged format"
lokt_start
check "damage is set aside" happened '.event == "corrupt-break"'
lokt_stop

# The log of a version that named no format is read, and the next file names it.
rm -rf "$S" && cp -a "$T/good" "$S"
head -n 1 "$file" | jq -c 'del(.format, .prev, .h)' >"$T/first"
read -r first <"$T/first"
before=GENESIS
while read -r line; do
	seal "$before" "${line%\}}" >>"$T/old"
	before=$(tail -n 1 "$T/old" | jq -r .h)
done < <(echo "$first"; tail -n +2 "$file" | jq -c 'del(.prev, .h)')
cat "$T/old" >"$file"
rm -f "$S/end"
lokt_forget
lokt_start
same "the lease is kept" held "$(status kept .state)"
same "nothing is damaged" 0 "$(count '.event == "corrupt-break"')"
same "the new file names its format" "[null,$format]" "$(events '.event == "checkpoint"' | jq -sc 'map(.format)')"
lokt_stop
