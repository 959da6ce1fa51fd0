#!/usr/bin/env bash
# suites: checked first
# A write shortens the freeze of another process only if it repeats its label or its reason.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M

# lasts MINUTES: the freeze without a label was last set to so many minutes.
lasts() {
	same "the freeze" $(($1 * 60000)) "$(jq .ttl_ms "$M/freezes/x")"
}

code 0 freeze x 10d --reason holidays
code 2 freeze x 1s
told "--label"
code 2 freeze x 1s --reason upgrade
expect 'write EEXIST' "open:wr+trunc:$M/freezes/x" write:1s
check "why says what to do" grep "@label=" "$M/why"
expect 'close OK' "open:wr+trunc:$M/freezes/x" close "settle:$M"
check "examples/deploy.sh" sh "$lib_tree/examples/deploy.sh" true x
lasts 14400
for name in 'x*' @all; do
	code 0 freeze "$name" 10d
	code 2 freeze "$name" 1m
	code 0 unfreeze "$name"
done

code 0 freeze x 1h --reason holidays
lasts 60
code 0 freeze x 1h
code 0 freeze x 2h --reason upgrade
lasts 120
code 0 unfreeze x
check "a shell's own freeze" sh -c "echo 1h >'$M/freezes/x' && echo 5m >'$M/freezes/x'"
lasts 5
code 0 freeze x 1h --label a
code 0 freeze x 1m --label a

# ---- the advice shortens a freeze, and lets no waiter in ----
PATH=${LOKT%/*}:$PATH
for case in plain: given:holidays run/file:; do
	name=${case%:*}
	code 0 freeze "$name" 10d --reason "${case#*:}"
	before=$(count .)
	code 2 freeze "$name" 1h
	advice=$(grep -o 'lokt freeze .*' said) || fail "no advice: $(<said)"
	check "$advice" sh -ec "$advice"
	same "the freezes of $name" 3600000 "$(jq .ttl_ms "$M/freezes/${name/\//%2F}")"
	same "the first step for $name" freeze "$(events . | jq -rs ".[$before].event")"
done
expect 'write EEXIST' "open:wr+trunc:$M/freezes/given" write:1s
check "why advises no gap" grep "first freeze it for as long again with a reason" "$M/why"
