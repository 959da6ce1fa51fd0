#!/usr/bin/env bash
# suites: checked first
# recent.txt counts towards max_views. A follower at that limit gets no new events for now, and loses none.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

# grants FIRST LAST: takes and releases the locks with these numbers. Each adds about 140 bytes of text.
grants() {
	local n
	for ((n = $1; n <= $2; n++)); do
		: >"$L/n$n"
	done
}

size() {
	stat -c %s - <&3
}

lokt_start max_views=32
grants 1 80
exec 3<"$M/recent.txt" 4<"$M/recent.txt"
refute "a third reader" cat "$M/recent.txt" 2>/dev/null
before=$(size)
grants 81 180
same "the size at the limit" "$before" "$(size)"
exec 4<&-
for last in 260 340 420 500; do
	for _ in 1 2 3; do
		size >/dev/null
		dd bs=64k status=none <&3 >>seen
	done
	grants $((last - 79)) $last
done
same "the follower goes on beyond the limit" "$(seq -f n%g 420)" "$(awk '$2 == "acquire" { print $3 }' seen)"
exec 3<&-
lokt_stop
