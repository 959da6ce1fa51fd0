#!/usr/bin/env bash
# suites: once
# On a terminal, the mosaic's ending explains its figures and breaks its lines between words. A pipe gets the released words.
export LOKT_TEST_IN_MEMORY=1 # each tile is synced twice, which takes long on a disk
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/terminal.sh" || exit 1

lokt_start
cd "$T" || exit 1 # so that the picture's path is short
demo=(demo mosaic --dir picture --grid 16x9 --tile 2 --chunk-size 6 --chunk-delay 1ms --workers 8 --tile-delay 0 --ttl 5m)

# ends COLUMNS CODE FLAG…: paints on a terminal that is so wide, and fails if the terminal had to break a line.
ends() {
	shows "$1x60" "$LOKT" "${demo[@]}" "${@:3}"
	ended "$2"
	same "lines that the terminal has broken" "$(screen)" "$(tm capture-pane -p -t show)"
}

# says PATTERN…: the screen has each of these, wherever its lines break.
says() {
	local pattern
	for pattern; do
		check "the screen: $(screen)" grep -Eq -- "$pattern" <(screen | tr -s ' \n' ' ')
	done
}

# prints PATTERN…: the last command has printed each of these as a whole line.
prints() {
	local pattern
	for pattern; do
		check "the output: $(<"$T/said")" grep -Eqx -- "$pattern" "$T/said"
	done
}

# last_hash FILE: the beginning of the hash in the last line.
last_hash() {
	tail -n 1 "$1" | jq -r '.h[:12]'
}

# ---- the waits ----
waits=(--mount "$M" --grid 4x3 --chunk-delay 50ms --timeout 20ms)
ends 80 0 "${waits[@]}"
says 'Tries that got the lock waited a median of [0-9.]+ m?s, and 95 % at most [0-9.]+ m?s\.' \
	'Another [0-9,]+ tries timed out after 20 ms'

# ---- the hashes and the path ----
says "The lock service logged [0-9,]+ events; their hash chain ends in [0-9a-f]{12}\\." \
	"The workers' ledger lists the tiles; its hash chain ends in $(last_hash picture/mosaic.ledger.jsonl)\\." \
	'The picture is saved as picture/mosaic\.ppm' \
	'To see what happens without the lock, run this again with --mode nolock\.'

code 0 "${demo[@]}" "${waits[@]}"
prints 'The median wait for the lock was [0-9.]+ m?s, and 95 % were within [0-9.]+ m?s\.' \
	'[0-9,]+ waits timed out and were retried, which is expected\.' \
	'The audit log has [0-9,]+ events \(last hash [0-9a-f]{12}\)\.' \
	"VERIFIED  12 tiles, each once and in order; chain intact up to $(last_hash picture/mosaic.ledger.jsonl)" \
	'picture/mosaic\.ppm'
refute "a pipe gets the suggestion" grep nolock "$T/said"

ends 80 0 --mount "$M" --grid 4x3 --two-phase
refute "a flag is suggested that --two-phase refuses" on_screen nolock

# ---- without a lock ----
for run in '80 --scenario' '80 --mode' '50 --scenario'; do
	ends "${run% *}" 1 "${run#* }" nolock
	says FAILED 'This failure is expected\. Without the lock, the mosaic broke: [0-9,]+ duplicate'
	refute "$run: it speaks of a scenario, or suggests itself: $(screen)" on_screen 'scenario|nolock'
	refute "$run: something has passed: $(screen)" on_screen passed
done

code 1 "${demo[@]}" --scenario nolock
prints FAILED '  the hash chain is broken {10}Line [0-9]+ does not .*' '  [0-9] other checks passed\.' \
	'Nolock scenario checks:' '  passed  Without the lock, the mosaic broke: [0-9,]+ duplicates?, [0-9,]+ broken links?'

# Among all scenarios, its "passed" has an explanation. The others may fail, since they end too soon to be disturbed.
shows 80x60 "$LOKT" "${demo[@]}" --mount "$M" --scenario all --freeze-for 100ms
ended '[01]'
says 'nolock passed \(the mosaic broke, as it should without a lock\)'

# A single worker collides with nobody, so there is no failure to explain.
ends 80 1 --scenario nolock --workers 1
says VERIFIED 'failed Without the lock, no workers collided'
refute "a failure is explained: $(screen)" on_screen 'failure is expected'
