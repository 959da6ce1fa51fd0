#!/usr/bin/env bash
# suites: checked
# --json prints large integers with all their digits: tokens after a restore, and offsets that a double cannot hold.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
need python3

# prints NUMBER ARGUMENT…: lokt prints this number in its JSON. jq would round it.
prints() {
	"$LOKT" "${@:2}" --json >out
	check "lokt ${*:2} prints $1 in $(<out)" grep -Eq "[:[]$1[],}]" out
}

lokt_start restored
export LOKT_MOUNT=$M

# A token that ends in 0 has only 15 significant digits.
until (($(jq .log.next_token "$M/status.json") % 10 == 0)); do
	: <"$L/other"
done
code 0 lock deploy 1m --json
token=$(jq .token "$T/said")
same "the last digit of $token" 0 $((token % 10))
prints "$token" why deploy
prints "$token" why 'dep*'
prints "$token" unlock deploy
for _ in {1..9}; do
	: <"$L/other"
done
code 0 guard job --overdue-after 1h -- printenv LOKT_TOKEN
same "the job's token" $((token + 10)) "$(<"$T/said")"
prints $((token + 10)) jobs

# The file's name has digits and quotes, which are no numbers.
file="$M/run/1\"2,-3\\" offsets=(1000000000000000 5000000000000001 9007199254740993 9223372036854775805)
exec {fd}>"$file"
python3 -c 'import fcntl, struct, sys
for at in sys.argv[1:]:
    fcntl.fcntl(1, fcntl.F_OFD_SETLK, struct.pack("hhqqi4x", fcntl.F_WRLCK, 0, int(at), 1, 0))' "${offsets[@]}" >&$fd ||
	fail "cannot lock the bytes"
for offset in "${offsets[@]}"; do
	prints "$offset" why "$file"
done
exec {fd}>&-
