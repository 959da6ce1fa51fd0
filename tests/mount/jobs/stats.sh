#!/usr/bin/env bash
# suites: checked first
# lokt stats on a real mount: the figures, the timeline, and a count by jq on a mosaic's log.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

need flock
lokt_start
export LOKT_MOUNT=$M
unset COLUMNS

# stats FILTER [ARG…]: what the filter makes of the JSON, on one line.
stats() {
	"$LOKT" stats --json "${@:2}" | command jq -r "[$1] | map(tostring) | join(\" \")"
}
# job SPEC TEXT: a holder that reports this outcome.
job() {
	{ echo "$2" >&9; } 9<>"$L/$1" || fail "no job at $1"
}
ends='.timeline[] | .state + ([.exit, .signal, .reason] | map(values | ":\(.)") | add // "")'

code 0 stats
told "No runs or refusals."
told "when the log began"
code 64 stats a b
code 64 stats --since soon

# ---- outcomes, groups and refusals ----
job nightly 'exit 0'
job nightly 'signal 15'
job nightly+db 'exit 77'
code 0 freeze @all 1h --reason $'up\033[2Jgrade'
code 2 guard nightly -n -- true
code 0 unfreeze @all
wait_until 5 state_is db free
same "the figures" "3 1 2 77" "$(stats '.names[] | .grants, .refusals, .failures, .last.exit' nightly)"
same "a group counts at each name" "1 1" "$(stats '.names[] | .grants, .failures' db)"
same "the timeline" "released:0 released:15 released:77 thawed:up?[2Jgrade refused:frozen" "$(stats "$ends" nightly)"
code 0 stats nightly
for words in 'signal 15' 'exit 77 (db+nightly)' 'all frozen: up?[2J' 'refused: frozen'; do
	told "$words"
done
same "since later" 0 "$(stats '.names | length' --since 2999-01-01)"

# ---- the present comes from the status ----
exec 8<>"$L/busy"
"$LOKT" guard busy -- true 8>&- 2>/dev/null &
waiter=$!
wait_until 5 grep -q '"waited_ms":[1-9][0-9][0-9]' "$M/status/busy.json" || fail "nobody waits"
same "open ones" "thawed held waiting" "$(stats '.timeline[].state' busy)"
same "a wait counts before it ends" "busy 1 1 held" "$(stats '.names[0] | .name, .wait.open, .hold.open, .last.state')"
code 2 guard busy -w 150ms -- true
same "a timeout has its wait" "true true 1" \
	"$(stats '.timeline[-1].waited_ms >= 100, (.names[0] | .all_waits.max_ms >= 100, .all_waits.count - .wait.count)' busy)"
code 0 unlock busy --force
wait $waiter
exec 8>&-
same "after a break" "thawed broken released refused" "$(stats '.timeline[].state' busy)"
same "a broken job has failed" "1 0" "$(stats '.names[] | .failed, .failures' busy)"

# ---- a refused unlock is no refused run, and a run of --grace goes by its owner ----
code 0 lock kept 1m --owner ada:grace-0123456789
code 4 unlock kept --owner bob
code 0 unlock kept --owner ada:grace-0123456789
same "the log has it" deny "$(events '.name == "kept" and .reason == "permission"' | jq -r .event)"
same "the refusals" 0 "$(stats '.names[].refusals' kept)"
code 0 stats kept
check "the owner: $(<"$T/said")" grep -Eq ' ada(@[^ ]+)? +\|' "$T/said"

# ---- files and long names fit 80 columns of ASCII ----
path=run/$'a+b\n.lock' long=$(printf 'n%.0s' {1..70})
flock "$M/$path" true
job "$long@owner=${long:0:64}" 'exit 1'
same "a path" "run%2Fa%2Bb%0A.lock 1" "$(stats '.names[] | .name, .grants' "$M/$path")"
for name in '' nightly busy "$long"; do
	code 0 stats ${name:+"$name"}
	refute "a wide or odd line for '$name'" grep -E '.{81}|[^ -~]' "$T/said"
done

# ---- a mosaic, against jq. A percentile may be 1/64 too high ----
code 0 demo mosaic --dir "$T/mosaic" --workers 12 --grid 8x6 --tile 2 --tile-delay 15ms --chunk-delay 0
# The machine's speed decides whether --kill-at strikes in time, and whether a worker gives up. This death and this refusal are certain.
{ bash -c 'exec 8<>"$0"; kill -KILL $$' "$L/mosaic" || :; } 2>/dev/null
{ code 2 guard mosaic -n -- true; } 8<>"$L/mosaic"
wait_until 5 state_is mosaic free
code 0 stats --json
command jq -se --slurpfile got "$T/said" '
	def rank($p): sort[((length * $p + 99) / 100 | floor) - 1];
	def near($want): . >= $want and . <= $want * 65 / 64;
	def agrees($all): .count == ($all | length) and .total_ms == ($all | add) and .max_ms == ($all | max) and
		(.median_ms | near($all | rank(50))) and (.p95_ms | near($all | rank(95)));
	($got[0].names[] | select(.name == "mosaic")) as $row |
	map(select(.name == "mosaic" and .seq <= $got[0].history.last_seq)) |
	map(select(.event == "acquire")) as $grants | map(select(.held_ms)) as $ends |
	$row.grants >= 48 and $row.grants == ($grants | length) and $row.last.token == $grants[-1].token and
	$row.refusals > 0 and $row.refusals == (map(select(.event == "deny") | .count // 1) | add) and
	$row.failures == ($ends | map(select(.signal or .exit > 0)) | length) and
	$row.ended.pruned == ($ends | map(select(.event == "auto-prune")) | length) and
	($row.wait | agrees($grants | map(.waited_ms))) and ($row.hold | agrees($ends | map(.held_ms)))
' "$M/audit.jsonl" >/dev/null || fail "jq counts otherwise than: $(<"$T/said")"
