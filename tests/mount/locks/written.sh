#!/usr/bin/env bash
# suites: checked first
# The mount's files accept text as editors and shells write it: with the line ends of other systems, and one line at a
# time.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start freeze_ttl=1m
ttl_of() {
	jq .ttl_ms "$M/$1"
}

# echo writes each line on its own, and this one has two.
two_hours=$'2h\n'
check "freeze" eval 'echo "$two_hours" >"$M/freezes/x"'
same "an empty line after a TTL leaves a freeze alone" 7200000 "$(ttl_of freezes/x)"
same "it is one event" 1 "$(count '.event == "freeze"')"
check "lease" eval 'echo "$two_hours" >"$M/leases/y"'
same "and a lease" 7200000 "$(ttl_of leases/y)"
exec 9<>"$L/z" || fail "cannot take z"
check "hold" eval 'echo "renew $two_hours" >&9'
same "and a hold" 7200000 "$(status z .holder.ttl_ms)"

check "renew" eval 'echo "z $two_hours" >"$M/renew"'
same "which is renewed once for each" 2 "$(status z .holder.renewals)"

# A line of its own means what it did.
check "freeze" eval 'rm "$M/freezes/x" && echo >>"$M/freezes/x"'
same "an empty line freezes for the default" 60000 "$(ttl_of freezes/x)"
expect 'write EINVAL' "open:wr:$M/renew" $'write:\n'
banana=$'banana\n'
refute "a word that is no TTL" eval 'echo "$banana" >"$M/freezes/w"'
refute "freezes nothing, and nor does the line after it" test -e "$M/freezes/w"

# Written by an editor of another system, or by a person.
for text in $'10m\r\n' $'\xef\xbb\xbf10m\r\n' ' 10 minutes ' 10min 10M PT10M 0.1666666667h; do
	printf %s "$text" >"$M/freezes/x" || fail "'$text' is refused"
	same "'$text'" 600000 "$(ttl_of freezes/x)"
	printf %s "$text" >>"$M/leases/y" || fail "'$text' is refused for a lease"
	same "'$text' for a lease" 600000 "$(ttl_of leases/y)"
done
for text in '1h30' '30m 1h' '1 month' '31d' '10,5m'; do
	refute "'$text'" eval 'echo "$text" >"$M/freezes/x"'
done
exec 8<>"$L/v@ttl=1h 30m,timeout=10 sec" || fail "no blanks in a spec"
same "a spec" 5400000 "$(status v .holder.ttl_ms)"
exec 9>&- 8>&-
lokt_stop
