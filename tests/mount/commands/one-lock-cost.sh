#!/usr/bin/env bash
# suites: once
# Checks that a command about one lock reads neither status.json, jobs.json nor metrics, which grow with the other locks, and
# that an export opens nested folders with a number of requests that is linear in their depth.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1
export LOKT_MOUNT=$M

# bytes WORD…: the bytes that a lokt command reads. A shell's counter includes the children that it has waited for.
bytes() {
	bash -c '"$@" >/dev/null 2>&1; sed -n "s/^rchar: //p" /proc/$$/io; exit' bash "$LOKT" "$@"
}

# requests DEPTH: the requests for an export of that many nested folders.
requests() {
	local before
	mkdir -p "$M/files$(printf '/d%.0s' $(seq "$1"))"
	before=$(sed -n 's/^lokt_requests_total //p' "$M/metrics")
	"$LOKT" export >"$T/export"
	echo $(($(sed -n 's/^lokt_requests_total //p' "$M/metrics") - before))
}

lokt_start
code 0 guard one -q --overdue-after 1h -- true
code 0 declare pool --slots 2 --everyone
code 0 freeze 'o*' 1h
echo 1 >"$M/run/one.pid"
questions=("why one" "why nothing" "why run/one.pid" "jobs one pool" "jobs --ack one" "declare pool --slots 2")
for question in "${questions[@]}"; do
	# shellcheck disable=SC2086
	alone+=("$(bytes $question)")
done
log=$(stat -c %s "$M/audit.jsonl")
last=$(bytes last one)
watches_set 200
# last reads the log and status.json, so it comes before the leases.
within "the bytes of lokt last one" 1 $((last + 10000 + $(stat -c %s "$M/audit.jsonl") - log)) "$(bytes last one)"
for i in {1..200}; do
	echo 1h >"$M/leases/l$i"
done
log=$(($(stat -c %s "$M/audit.jsonl") - log))
for i in "${!questions[@]}"; do
	most=$((alone[i] + 10000))
	[[ ${questions[i]} = why* ]] && ((most += log)) # it reads the end of the log, up to 1 MiB
	[[ ${questions[i]} = "why run/"* ]] && ((most += log)) # and again, for the file's earlier names
	# shellcheck disable=SC2086
	within "the bytes of lokt ${questions[i]}" 1 $most "$(bytes ${questions[i]})"
done

# ---- the rows of a few names are those of the whole table ----
rows='del(.now, .more, .freezes[].remaining_ms, .jobs[].detail) | .jobs |= map(select(.name | test("^(one|pool|l1)$")))'
same "the rows" "$("$LOKT" jobs --all --json | jq -c "$rows")" "$("$LOKT" jobs one pool l1 one --json | jq -c "$rows")"

within "the requests for 150 nested folders" 1 $((4 * $(requests 50))) "$(requests 150)"
same "the exported folders" 150 "$(jq '.files | length' "$T/export")"
