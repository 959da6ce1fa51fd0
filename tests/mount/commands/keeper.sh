#!/usr/bin/env bash
# suites: checked
# A lock stays held after its opener has ended or closed it, because a daemon has inherited the descriptor. lokt names that
# daemon, and says how to end it.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

lokt_start "$(for_others)"
export LOKT_MOUNT=$M
me=$(id -un)

# says REGEX COMMAND…: a line of what lokt prints then matches.
says() {
	local out
	out=$("$LOKT" "${@:2}" 2>&1)
	grep -Eq -- "$1" <<<"$out" || fail "no '$1' in what lokt ${*:2} says:
$out"
}

# leave SPEC: somebody opens it, starts a daemon, and ends; sets `opener` and `heir`.
leave() {
	# shellcheck disable=SC2016 # for that shell
	read -r opener heir < <("$BASH" -c 'exec 9>"$1"; sleep 1000 >/dev/null & echo $$ $!' - "$L/$1")
	wait_until 5 gone "$opener" || fail "the opener does not end"
	wait_until 5 grep -qx sleep "/proc/$heir/comm" || fail "the daemon does not start"
}

leave 'x@ttl=1h'
says "^x is held by $me \\(pid $heir, .*, inherited from pid $opener, which has ended\\)\$" why x
says "^  held    by $me \\(pid $heir: sleep 1000\\) since " why x
says "^  kill $heir +ends the process that keeps it: sleep 1000\$" why x
same "the softer way comes first" "kill $heir|lokt unlock x --force --token $(status x .holder.token)" \
	"$("$LOKT" why --json x | jq -r '[.advice[] | select(test("kill|force"))] | join("|")')"
same "as JSON" "$heir sleep 1000" "$("$LOKT" why --json x | jq -r '.holder | "\(.keepers[0]) \(.command)"')"
says "^x +held +$me +$heir " status
says " pid $heir .* inherited from pid $opener" status x
says "^x +held +$me +$heir " top
says "^lokt: x is held by $me \\(pid $heir, " guard x --try -- true
says "^note +holders .* — kill $heir ends " doctor
same "what the mount says is not changed" false "$("$LOKT" status --json x | jq '.holder | has("keepers")')"

# Another user may not see whose descriptors those are.
if [ "$(id -u)" = 0 ] && command -v setpriv >/dev/null; then
	install -m 755 "$LOKT" "$T/lokt"
	as "$ada" "$T/lokt" why x >"$T/out" 2>&1
	check "what is known" grep -Eq \
		"\\(pid $opener, .* its process has ended; one that you cannot see inherited it\\)\$" "$T/out"
	refute "nothing to kill" grep -q 'kill\|--force' "$T/out"
fi
kill "$heir"
wait_until 5 state_is x free || fail "the advice does not help"

# The opener runs on, and has closed it.
# shellcheck disable=SC2016 # for that shell
"$BASH" -c 'exec 9>"$1"; sleep 1000 & echo $! >"$2.new"; exec 9>&-; mv "$2.new" "$2"; wait' - "$L/y" "$T/heir" &
opener=$!
wait_until 5 test -e "$T/heir" || fail "y is not held"
says "^y is held by $me \\(pid $(<"$T/heir"), .*, inherited from pid $opener\\)\$" why y
kill "$(<"$T/heir")"
wait $opener

# The same goes for a flock.
# shellcheck disable=SC2016 # for that shell
read -r opener heir < <("$BASH" -c 'exec 9>"$1"; flock 9; sleep 1000 >/dev/null & echo $$ $!' - "$M/run/f.lock")
wait_until 5 gone "$opener" || fail "the opener does not end"
says " is held by .*\\(pid $heir," why "$M/run/f.lock"
says "^  held    by .*\\(pid ${heir}[:,)]" why "$M/run/f.lock"
kill "$heir"

# Of several holders each has its own: what runs under another one is not meant.
hold other z@shared
leave z@shared
# shellcheck disable=SC2016 # for that shell
"$BASH" -c 'exec 9>"$1"; sleep 1000 & echo $! >"$2.new"; mv "$2.new" "$2"; wait' - "$L/z@shared" "$T/child" &
third=$!
wait_until 5 test "$T/child" -nt "$T/heir" || fail "the third does not hold z"
same "one each" "$heir" \
	"$("$LOKT" why --json z | jq -r '[.holders[] | .keepers // [] | .[]] | join(" ")')"
kill "$heir" "$(<"$T/child")"
wait $third
let_go "$other"

# advised: prints the kill command that lokt why suggests for a name.
advised() {
	"$LOKT" why --json "$1" | jq -r '.advice[] | select(startswith("kill"))'
}

# However many processes keep it, the command names each one whole.
workers=()
exec 9>"$L/many"
for _ in {1..60}; do
	sleep 1000 &
	workers+=($!)
done
exec 9>&-
same "all of them" "$(printf '%s\n' kill "${workers[@]}" | sort)" "$(advised many | tr ' ' '\n' | sort)"
says "^  $(advised many)  ends the processes that keep it" why many
refute "doctor names only a part" grep -E "kill [0-9]+( [0-9]+){0,58} ends" <("$LOKT" doctor)
kill "${workers[@]}"

# A keeper's child has no descriptor. To kill the keeper alone would free the lock beside that child.
exec 9>"$L/bare"
(
	sleep 1000 9>&- &
	echo $! >"$T/bare"
	wait
) &
heir=$!
exec 9>&-
wait_until 5 test -s "$T/bare" || fail "no child"
wait_until 5 test ! -e "/proc/$(<"$T/bare")/fd/9" || fail "the child keeps the descriptor"
same "nothing to kill" "" "$(advised bare)"
says "^  end the children of pid $heir " why bare
refute "nor in doctor" grep "kill $heir" <("$LOKT" doctor)
kill "$(<"$T/bare")"

# A guard ends its own job, so it is the only process to kill.
exec 9>"$L/outer"
"$LOKT" guard inner -- sh -c "echo >$T/job; exec sleep 1000" &
heir=$!
exec 9>&-
wait_until 5 test -s "$T/job" || fail "no job"
same "the guard alone" "kill $heir" "$(advised outer)"
kill $heir
wait_until 5 state_is outer free || fail "the advice does not help"

# A waiter without its ancestor's descriptor is in no certain deadlock. Its notice names that ancestor.
# notice NAMES [FLAG…]: waits without the descriptor 9 until the notice is in $T/said.
notice() {
	: >"$T/said"
	"$LOKT" guard "$@" -- true 2>"$T/said" 9>&- &
	wait_until 5 grep -q waiting "$T/said" || fail "no notice: $(<"$T/said")"
	die TERM $!
}
hold other first
hold second mine@shared
exec 9>"$L/mine@shared"
notice first+mine
told "own ancestor (pid $$) holds the lock"
(
	heir=$BASHPID
	wait_until 5 test ! -e /proc/$$/fd/9 || fail "the opener keeps it"
	notice mine
	told "own ancestor (pid $heir) holds the lock"
) &
exec 9>&-
wait $! || fail "an ancestor that inherited the lock"
notice first
refute "a stranger is no ancestor" grep ancestor "$T/said"
let_go "$other" "${second:?}"
