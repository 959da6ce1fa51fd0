#!/usr/bin/env bash
# suites: once
# On a terminal of 45 lines, the whole picture and the verdict fit on the screen. Both verdicts get a coloured band.
export LOKT_TEST_IN_MEMORY=1 # each tile is synced twice, which takes long on a disk
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/terminal.sh" || exit 1

lokt_start

# ends CODE WORD BACKGROUND FLAG…: a mosaic of 36 rows ends with this code, and with the word on this background colour.
ends() {
	shows 180x45 env -u NO_COLOR COLORTERM=truecolor "$LOKT" demo mosaic --mount "$M" --dir "$T/mosaic" --grid 8x36 \
		--tile 2 --chunk-size 6 --chunk-delay 1ms --workers 8 --tile-delay 0 --ttl 5m "${@:4}"
	ended "$1"
	check "$2: the top has scrolled away: $(screen)" on_screen '^before$'
	same "$2: lines with the word" 1 "$(screen | grep -c "$2")"
	check "$2: the band begins a line above the word" grep -q $'\033'"\[$3m" \
		<(tm capture-pane -e -N -p -t show | grep -B 1 "$2" | head -n 1)
}

ends 1 FAILED 41 --scenario nolock
ends 0 VERIFIED 42
