#!/usr/bin/env bash
# suites: checked
# lokt guard --reenter runs its command under the hold of an ancestor, and that command cannot outlive the hold.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M
inner=(./wrap "$LOKT" guard --reenter -n -q)
show=(sh -c 'echo "$LOKT_TOKEN ${LOKT_SLOT-none} ${LOKT_FD:+fd}"')

# ran TEXT: the command printed the token of the last grant, and this.
ran() {
	same "what the inner command sees" "$(events '.event == "acquire"' | tail -n 1 | jq .token) $1" "$(<"$T/said")"
}

code 0 guard x -- "${inner[@]}" x -- "${show[@]}"
ran "none "
code 0 guard x -- "${inner[@]:1}" x -- "${show[@]}"
ran "none fd"
code 0 guard x -o -- "${inner[@]}" x -- "${inner[@]}" x -- "${show[@]}"
ran "none "
code 0 guard b+a --slots 2 -- "${inner[@]}" a+b --slots 2 -- "${show[@]}"
ran "0 0 "
code 0 guard a+b -- "${inner[@]}" b -- "${show[@]}"
ran "none "
code 0 guard x -- "${inner[@]:1}" x -o -- sh -c 'echo "fd=${LOKT_FD-}"; ls -l /proc/$$/fd >fds && grep -c locks/x fds || :'
same "--close withholds the ancestor's descriptor" $'fd=\n0' "$(<"$T/said")"
code 5 guard x -- "${inner[@]:1}" x -- sh -c 'exit 5'
code 0 guard x --reenter -- "${show[@]}"
ran "none fd"
if unshare -pf --mount-proc true 2>/dev/null; then # the daemon knows these processes by other pids
	check "in a container" unshare -pf --mount-proc "$LOKT" guard x -- "${inner[@]:1}" x -- true
fi

# Holders that start in the same clock tick are not taken for each other.
pool=()
for i in {1..8}; do
	"$LOKT" guard pool --slots 8 -- sh -c 'until [ -e full ]; do sleep 0.05; done; "$@"' - \
		"${inner[@]:1}" pool --slots 8 -- printenv LOKT_SLOT >"slot.$i" &
	pool+=($!)
done
pool_is_full() { [ "$(status pool '.holders | length')" = 8 ]; }
check "the pool is full" wait_until 10 pool_is_full
touch full
wait "${pool[@]}"
same "each inner guard has the slot of its own ancestor" "$(seq 0 7)" "$(sort slot.?)"

# Any other request takes its own turn.
code 2 guard x --shared -- "${inner[@]:1}" x -- true
code 2 guard x -- "${inner[@]:1}" x --shared -- true
code 2 guard a -- "${inner[@]:1}" a+b -- true
guard stranger -- ./work stranger
LOKT_TOKEN=$(status stranger .holder.token) code 2 guard stranger --reenter -n -- true

# An outer guard keeps the hold for the inner one, though that has no descriptor.
guard kept -o -- sh -c '"$@" & until [ -e kept.pid ]; do sleep 0.02; done' - "${inner[@]}" kept -- ./work kept
returns kept 0
code 2 guard kept -n -- true
check "the inner job continues" runs kept
finish kept

# A shell cannot do that, so the inner guard ends its job.
exec 9>"$L/shell"
"$LOKT" guard shell --reenter -n -- ./work shell 2>shell.err 9>&- &
guards[shell]=$!
works shell
exec 9>&-
returns shell 137
says shell "the ancestor's hold has ended"
