#!/usr/bin/env bash
# suites: checked first
# The state file `tokens` stores an upper limit for the tokens granted. Checks that a partial write leaves the old limit
# intact, and that no token above that limit is granted.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
skip_on_cluster 'Tokens are stored in etcd, not in the state directory'

need prlimit
lokt_start

# short_write TEXT: the log has to continue in a new file, which raises the limit first. Only ten bytes of that are written. Locks
# are then refused with this error, and the limit is as before.
short_write() {
	local limit
	limit=$(cat "$S/tokens")
	prlimit --pid "$D" --fsize=10:
	rm "$(lib_stored | tail -n 1)"
	wait_until 10 eval '"$TRY" "open:rw:$L/x@try" close; grep -q "'"$1"'" "$M/why"' || fail "no write was short: $(cat "$M/why")"
	same "the limit" "$limit" "$(cat "$S/tokens")"
	prlimit --pid "$D" --fsize=unlimited:
	wait_until 10 "$TRY" "open:rw:$L/x@try" close || fail "it does not grant again"
	within "the log's limit" 1 $((10#$(cat "$S/tokens"))) "$(log_limit)"
}

log_limit() {
	head -n 1 "$(lib_stored | tail -n 1)" | jq .token_limit
}

# The file is ahead of the log's limit, so its write may fail, and only the new log file is refused.
short_write "File too large"

# An earlier release has left the file at the log's limit. The new log file needs a higher one, so the failure stops all grants.
printf '%020d\n' "$(log_limit)" >"$S/tokens"
short_write "No space left"
lokt_stop
