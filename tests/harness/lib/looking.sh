# shellcheck shell=bash
# Reads the status and the log. It is a part of ../lib.sh.

# status NAME FILTER [JQ-OPTION…]: of status/NAME.json, what the filter says.
status() {
	jq -r "${@:3}" "$2" "$M/status/$1.json"
}

# jq ARGUMENT…: runs jq(1), or lokt-try for a single member. The real jq takes 25 ms to start.
jq() {
	local step=member
	if [ "${1-}" = -r ]; then
		step=raw
		set -- "${@:2}" # -r is put back below
	fi
	if [ $# -gt 2 ] || [[ ! ${1-} =~ ^(\.[a-z_]+)+$ ]]; then
		[ $step = member ] || set -- -r "$@"
		if [[ " $* " =~ \ -[a-z]*e[a-z]*\  ]]; then lib_jq_e "$@"; else command jq "$@"; fi
	elif [ $# = 2 ]; then
		"$TRY" "$step:$1" <"$2"
	else
		"$TRY" "$step:$1"
	fi
}

# lib_jq_e ARGUMENT…: jq with -e. It fails on an empty input, where jq 1.6 succeeds.
lib_jq_e() {
	local out rc=0
	out=$(command jq "$@") || rc=$?
	[ -n "$out" ] || return $((rc ? rc : 4))
	printf '%s\n' "$out"
	return $rc
}

# state_is NAME STATE: the lock is in this state, such as free.
state_is() {
	local text
	text=$(<"$M/status/$1.json")
	[[ ${text//[[:space:]]/} = *"\"state\":\"$2\""* ]]
}

# events FILTER [JQ-OPTION…]: the lines of the audit log for which the filter is true.
events() {
	jq -c "${@:2}" "select($1)" "$M/audit.jsonl"
}

# count FILTER [JQ-OPTION…]: how many those are.
count() {
	events "$@" | wc -l
}

# happened FILTER [JQ-OPTION…]: there is such an event.
happened() {
	[ "$(count "$@")" -gt 0 ]
}

# stored_log: the log as it lies in $S, for when the daemon is gone.
stored_log() {
	local file
	for file in $(lib_stored); do
		cat "$file"
	done
}

# verify_chain FILE [FIRST]: every line's h is the SHA-256 of prev and the line without its h, every
# prev is the h before, and seq counts up by one. The first prev is FIRST (GENESIS), '*' for any.
verify_chain() {
	local dir=$T/chain.$BASHPID bad
	mkdir "$dir"
	bad=$(awk -v dir="$dir" -v before="${2:-GENESIS}" '
		{ tail = substr($0, length($0) - 71) }
		substr(tail, 1, 6) != ",\"h\":\"" || substr(tail, 71) != "\"}" {
			print "line " NR " does not end with h: " $0
			exit
		}
		{ h = substr(tail, 7, 64); body = substr($0, 1, length($0) - 72) "}" }
		!match(body, /,"prev":"[0-9a-fGENSI]*"}$/) {
			print "line " NR " has no prev before its h: " $0
			exit
		}
		{ prev = substr(body, RSTART + 9, RLENGTH - 11) }
		before != "*" && prev != before {
			print "line " NR ": prev is not the h before: " $0
			exit
		}
		!match($0, /^\{"seq":[0-9]+,/) {
			print "line " NR " does not begin with seq: " $0
			exit
		}
		{ seq = substr($0, 8, RLENGTH - 8) + 0 }
		NR > 1 && seq != last + 1 {
			print "line " NR ": seq is not one more than " last ": " $0
			exit
		}
		{
			before = h
			last = seq
			file = sprintf("%s/%08d", dir, NR)
			printf "%s%s", prev, body >file
			close(file)
			print h "  " file >(dir "/sums")
		}
	' "$1")
	[ -z "$bad" ] || fail "the chain of $1: $bad"
	[ -s "$dir/sums" ] || fail "the chain of $1: there are no lines"
	bad=$(sha256sum --check --quiet "$dir/sums" 2>&1 | head -n 1)
	[ -z "$bad" ] || fail "the chain of $1: line $((10#$(basename "${bad%%:*}"))) was changed"
	rm -rf "$dir"
}
