#!/usr/bin/env bash
# suites: once first
# lokt demo mosaic --verify: whatever is damaged is found, and named with the first offending tile.
#
# "entries count == T, i is contiguous 0..T-1 exactly once, chain verifies, all lines parse",
# "strictly increasing i (if single-phase)", "a big red FAILED with the first offending index"
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
lokt_start
export LOKT_MOUNT=$M TERM=dumb

# chain: adds matching `prev` and `h` to the lines of a ledger.
chain() {
	local prev=GENESIS line body
	while IFS= read -r line; do
		body=${line%%,\"prev\":*},\"prev\":\"$prev\"
		prev=$(printf '%s%s}' "$prev" "$body" | sha256sum | cut -d' ' -f1)
		printf '%s,"h":"%s"}\n' "$body" "$prev"
	done
}

# found TILE INVARIANT COMMAND…: runs the command in a copy of the mosaic, whose verification then fails with these.
found() {
	rm -rf "$T/copy"
	cp -r "$T/whole" "$T/copy"
	(cd "$T/copy" && "${@:3}") || fail "cannot: ${*:3}"
	"$LOKT" demo mosaic --verify "$T/copy" >"$T/out" 2>&1
	same "${*:3}" 1 $?
	check "${*:3}: $(<"$T/out")" grep -q "^first offending tile: $1" "$T/out"
	check "${*:3}: $(<"$T/out")" grep -q "^  $2 " "$T/out"
}

# ledger COMMAND…: filters the lines of the ledger through this command, and chains them again.
ledger() {
	"$@" <mosaic.ledger.jsonl | chain >new && mv new mosaic.ledger.jsonl
}

"$LOKT" demo mosaic --dir "$T/whole" --grid 4x4 --tile 3 --workers 4 --tile-delay 2ms --chunk-delay 0 >"$T/out" ||
	fail "$(<"$T/out")"
"$LOKT" demo mosaic --verify "$T/whole" >"$T/out" || fail "$(<"$T/out")"
check "VERIFIED" grep -q '^VERIFIED  16 tiles, each once and in order' "$T/out"

cp -r "$T/whole" "$T/windows"
sed -i '1s/^/\xef\xbb\xbf/; s/$/\r/' "$T/windows/mosaic.ledger.jsonl"
check "a ledger as Windows saves it" "$LOKT" demo mosaic --verify "$T/windows"

found 4 'a place or colour is wrong' ledger sed '5s/"i":4/"i":4000000000/'
found 0 'the picture is damaged' sed -i 's/,"picture":"padlock"//' mosaic.state.json
found 4 'a tile is missing' ledger sed 5d
found 4 'the number of lines is wrong' ledger sed 5d
found 4 'a tile is painted twice' ledger sed 5p
found 4 'tiles are out of order' ledger sed '5{h;d};6G'
found 4 'a place or colour is wrong' ledger sed '5s/"rgb":\[[0-9]*/"rgb":[1/'
found 4 'a place or colour is wrong' ledger sed '5s/"x":0/"x":1/'
found 4 'fencing tokens are out of order' ledger sed '5s/"token":[0-9]*/"token":1/'
found 4 'the hash chain is broken' sed -i '5s/"pid":/"pid":1/' mosaic.ledger.jsonl
found 4 'a line is unreadable' ledger sed '5s/"i"/"j"/'
found 4 'a line is unreadable' ledger sed '5s/^/{/'
found 4 'a line is unreadable' ledger sed '5s/,"x"/ "x"/'
found 4 'a line is unreadable' ledger sed '5s/^/{}/'
found 15 'a line is unreadable' truncate -s -5 mosaic.ledger.jsonl
found 3 'mosaic.next is not at the end' eval 'echo 3 >mosaic.next'
found 0 'the picture is damaged' truncate -s -1 mosaic.ppm
found 15 'the picture is damaged' eval 'truncate -s -1 mosaic.ppm && printf x >>mosaic.ppm'
found 0 'the picture is damaged' rm mosaic.ppm
rm "$T/copy/mosaic.state.json"
"$LOKT" demo mosaic --verify "$T/copy" >"$T/out" 2>&1
same "nothing says what was to be painted" 1 $?
check "said" grep -q 'there is no mosaic in' "$T/out"

# Earlier versions painted noise. Their directories still verify, and damage to them is found.
rm -r "$T/whole"
cp -r "${lib_self%/*}/mosaic-noise" "$T/whole"
code 0 demo mosaic --verify "$T/whole"
told 'VERIFIED  6 tiles'
found 4 'a place or colour is wrong' ledger sed '5s/"rgb":\[[0-9]*/"rgb":[1/'
