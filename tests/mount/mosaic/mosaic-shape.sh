#!/usr/bin/env bash
# suites: once
# The mosaic's picture keeps its proportions on a terminal of any size, while it is painted and at the end.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/terminal.sh" || exit 1

lokt_start
echo 1h >"$M/freezes/mosaic" # no tile is painted, so all cells look alike

# in_shape: the picture on the screen is 16 by 9, to within one line. A cell is twice as tall as it is wide.
in_shape() {
	local -x LC_ALL=C.UTF-8
	local lines wide high
	mapfile -t lines < <(tm capture-pane -p -S - -t show | grep -oP '[.\x{2580}\x{a0}]{10,}')
	wide=${#lines[0]} high=${#lines[@]}
	echo "$wide columns and $high lines"
	((high > 0 && 9 * wide > 32 * (high - 1) && 9 * wide < 32 * (high + 1)))
}

# Only the first of these terminals can show two tiles in a cell.
for colours in COLORTERM=truecolor TERM=xterm NO_COLOR=1; do
	for size in 50x16 80x24 70x45 120x40 120x60 200x60; do
		shows $size env -u NO_COLOR -u COLORTERM $colours "$LOKT" demo mosaic --mount "$M" --dir "$T/mosaic" --workers 1 --tile 1
		sees 'q quit'
		check "$size, $colours, while it is painted" in_shape
		press q
		ended 130
		check "$size, $colours, at the end" in_shape
	done
done
