# shellcheck shell=bash
# Holders and waiters in the background. It is a part of ../lib.sh.

declare -A lib_out=()
lib_count=0
lib_as=() # what makes somebody else of the processes of take; see others.sh

# take VAR SPEC [FLAGS]: opens locks/SPEC in the background, with lokt-try's FLAGS (rw). VAR gets the
# process id; `said $VAR` shows what came of it; once it holds, it keeps the lock until let_go. The
# script's own locks, descriptors 3 to 9, are not inherited. Between close and exit it waits for the
# daemon: close(2) returns before that hears of it, and what it then sees might be "exited".
take() {
	local -n lib_var=$1
	lib_count=$((lib_count + 1))
	: >"$T/out.$lib_count" # an earlier subshell may have left its answer there
	"${lib_as[@]}" "$TRY" "open:${3:-rw}:$L/$2" pause close "settle:$M" >"$T/out.$lib_count" 2>&1 \
		3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- &
	lib_var=$!
	lib_out[$lib_var]=$T/out.$lib_count
}

# hold VAR SPEC [FLAGS]: take, and wait until it holds.
hold() {
	take "$@"
	lib_granted "${!1}"
}

# queue VAR SPEC [FLAGS]: take, and wait until it stands in the queue (a group in that of each name).
queue() {
	take "$@"
	wait_until 5 lib_waits "${!1}" "${2%%[@+]*}" || fail "'$2' does not wait: $(said "${!1}")"
}

# granted PID…: each is granted within five seconds.
granted() {
	local pid
	for pid in "$@"; do
		lib_granted "$pid"
	done
}

# lib_granted PID: granted, for one process.
lib_granted() {
	wait_until 5 lib_opened "$1" OK || fail "not granted: $(said "$1")"
}

# lib_opened PID [RESULT]: a process started by take has its answer, which is this result.
lib_opened() {
	[[ $(<"${lib_out[$1]}") = "open ${2-}"* ]]
}

# lib_waits PID NAME: the process is in the queue of this lock.
lib_waits() {
	local text
	text=$(<"$M/status/$2.json")
	text=${text//[[:space:]]/}
	text=${text#*\"waiters\":[}
	[[ ${text%\"freeze\":*} =~ \"pid\":$1[,\}] ]]
}

# said PID: what a process of take printed.
said() {
	cat "${lib_out[$1]}"
}

# refused PID ERRNO: a process of take got this error, within five seconds.
refused() {
	wait_until 5 lib_opened "$1" || fail "neither granted nor refused"
	case $(said "$1") in
	"open $2 "*) ;;
	*) fail "wanted $2, got: $(said "$1")" ;;
	esac
}

# let_go PID…: each closes its descriptor and ends.
let_go() {
	local pid
	for pid in "$@"; do
		kill -USR1 "$pid"
		wait "$pid" || fail "the holder ended badly: $(said "$pid")"
	done
}

# die SIGNAL PID: kills one of the test's own processes and waits for its end.
die() {
	kill "-$1" "$2"
	wait "$2" 2>/dev/null
	return 0
}

# log_settle: after `$CROWD churn` on one host, waits until the log has stopped changing. While the server syncs an older
# log file, it puts off starting the next file and deleting the oldest. Any later request may then cause both, even a read.
log_settle() {
	wait_until 5 eval '! grep -q "\"own-" "$M/status.json"' || fail "the crowd's locks stay held"
	# The server syncs the whole log before it answers a change of a freeze.
	echo 1h >"$M/freezes/settle" && rm "$M/freezes/settle" || fail "cannot sync the log"
	: <"$M/status.json" # if a new file is due, the server starts it before it answers this open
}

# log_grow PROCESSES TIMES: each process takes and releases a lock TIMES times. Then waits as log_settle does.
log_grow() {
	check "the log grows" "$CROWD" churn "$1" "$2" "$L"
	log_settle
}
