#!/usr/bin/env bash
# suites: once
# The mosaic's screen answers each key at once, explains timeouts, and shows the events and the queue in order.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/terminal.sh" || exit 1

lokt_start

# paint COLUMNSxROWS NAME FLAG…: starts a slow mosaic of the default size in a new terminal.
paint() {
	shows "$1" env -u NO_COLOR COLORTERM=truecolor "$LOKT" demo mosaic --mount "$M" --dir "$T/$2" --name "$2" \
		--workers 4 --chunk-delay 50ms --ttl 5m --freeze-for 1h --fps 5 "${@:3}"
}

# in_order: the screen lists the freezes of the large terminal as they happened.
in_order() {
	[[ $(screen | grep -Eo '[0-9:]{8}  (un)?freeze' | cut -c 11- | xargs) = *"unfreeze freeze unfreeze freeze" ]]
}

# ---- a small terminal ----
paint 80x24 small --timeout 20ms
sees 'timeouts +[1-9][0-9,]* \(expected, retried\)'
sees 'wait/try +median'
sees '4 processes take turns with one lock. Each turn paints a tile.'
press h
sees 'There is only one host'
check "the keys stay beside a message" on_screen 'f freeze .* q quit'

press f
sees 'holder +nobody +frozen +by'
press k
sees 'Nobody was killed: the lock is frozen'
press u
sees 'holder .* pid [0-9]+'
press f
wait_until 10 state_is small frozen || fail "the last holder does not finish"
refute "a worker was killed after the thaw" happened '.event == "auto-prune"'

press u k
sees 'Killed the holder, pid [0-9]+'
sees 'workers +3 \(1 killed\)'
press q
ended 130

# ---- a large terminal, while another process holds the lock ----
hold holder large
paint 180x45 large --timeout none
sees '4 processes take turns with one lock'
sees '^.* 4 +pid [0-9]+ +waited'
same "the queue" "$(status large '.waiters[].pid' | xargs)" "$(screen | sed -nE 's/.* pid ([0-9]+) +waited.*/\1/p' | xargs)"
for _ in 1 2; do
	echo 1h >"$M/freezes/large"
	rm "$M/freezes/large"
done
echo 1h >"$M/freezes/large"
wait_until 10 in_order || fail "the events are not in order: $(screen)"
press q
ended 130

# ---- freezes ----
check "q leaves the freeze of another process" test -e "$M/freezes/large"
paint 100x24 thawed
sees 'holder .* pid [0-9]+'
press f
sees '─ +FROZEN 59 min [0-9]+ s'
tm resize-window -t show -x 180 -y 45
sees 'without waits in a freeze'
press q
ended 130
sees 'omits the waits that began'
refute "q leaves the freeze of f" test -e "$M/freezes/thawed"
echo 10d >"$M/freezes/longer"
paint 80x24 longer
sees FROZEN
press f
sees 'already frozen for longer'
press q
ended 130
