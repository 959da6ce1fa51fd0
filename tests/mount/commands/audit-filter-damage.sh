#!/usr/bin/env bash
# suites: checked
# lokt audit warns of a damaged line, even if its filters would leave that line out. A directory stands in for the mount.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

export LOKT_MOUNT=$M
echo '{"version":1}' >"$M/status.json"
start='{"seq":1,"ts":"2020-01-01T00:00:00.000Z","event":"acquire","name":"other"'
printf '%s}\n%s\n%s\0\0}\n' "$start" "$start" "$start" | tee "$M/audit" >"$M/audit.jsonl"
for filter in backup --since=1h; do
	code 0 audit "$filter"
	same "warnings with $filter" 2 "$(grep -c 'is not JSON' said)"
done

# Simple lines have a parser of their own. A blank after the first brace gives a line to the general one.
ends=('}' ',"path":"run/a b%c"}' ',"token":9007199254740993,"held_ms":1500}' ',"pid":99999999999999999999999}' ',"pid":1.5}'
	',"pid":-1}' ',"owner":"a\"b"}' $',"owner":"\e[1m\x7f"}' ',"owner":"é"}' ',"shared":true}' "$(printf ',"a":1%.0s' {1..60})}"
	',}' '}}' ',"a"}' ',"a":}' ',"a":"' ',"a":1' ',"')
printf '%s\n' "${ends[@]/#/"$start"}" >"$M/audit.jsonl"
simple=$("$LOKT" audit 2>&1)
sed -i 's/^{/{ /' "$M/audit.jsonl"
same "both parsers" "$("$LOKT" audit 2>&1)" "$simple"
