# shellcheck shell=bash disable=SC2034
# The functions and variables that lines.txt may use.
W='--overdue-after 26h'

# A job that runs until `go`. It prints nothing.
STAY='flock -s /run/gate true'

# note: the last command is a step of its own, so its exit code and its silence are compared.
note() {
	echo "<exit $?>" >&2
}

# gate: from now on $STAY waits.
gate() {
	exec 7>/run/gate && flock 7
}

# go: each $STAY ends.
go() {
	flock -u 7
}

# shows NAME FILTER: waits until the filter of jq is true of the lock's status.
shows() {
	until [ "$(lokt status "$1" --json 2>/dev/null | jq "$2")" = true ]; do sleep 0.05; done
}

# waiter NAME INDEX: prints the word by which lokt queue names that waiter of the lock.
waiter() {
	jq -r ".waiters[$2] | [.host_id // empty, .pid] | join(\":\")" "$M/status/$1.json"
}

# staying: waits until a $STAY runs.
staying() {
	until pgrep -fx "$STAY" >/dev/null; do sleep 0.05; done
}

# freed NAME: waits until the lock has no holder.
freed() {
	shows "$1" '.holder == null'
}

# reported NAME: waits until the log has the outcome of a command whose children keep the lock.
reported() {
	until grep -q "\"event\":\"outcome\",\"name\":\"$1\"" "$M/audit.jsonl"; do sleep 0.05; done
}
