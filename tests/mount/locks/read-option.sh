#!/usr/bin/env bash
# suites: checked first
# With read=, a hold's descriptor and a lease's file give the slot and the token as words, and never those of a hold that has ended.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start
hold first pool@slots=3
for shell in bash sh; do
	line=$($shell -c '( read n token <&9 && echo "$n $token"; exit ) 9<>"$0"' "$L/pool@slots=3,read=slot+token")
	same "what $shell reads" "1 $(events '.event == "acquire"' | tail -n 1 | jq .token)" "$line"
done
expect 'open EINVAL' "open:rw:$L/db@read=slots"
same "why" "locks/db@read=slots: read=slots is not understood; read takes slot, token or slot+token" "$(<"$M/why")"

# ---- leases ----
touch "$M"/declared/{board@slots=named,board.a,board.b}
echo 1h >"$M/leases/board@owner=one"
echo 1h >"$M/leases/board@owner=two"
same "each label's slot" "a b" "$(cat "$M"/leases/board@owner={one,two},read=slot | xargs)"
expect 'open ENOENT' "open:rd:$M/leases/board@owner=three,read=slot"
expect 'open ENOENT' "open:rd:$M/leases/board@read=slot"

# ---- a crash of the server ----
exec 9<>"$L/pool@slots=3,read=slot" 8<"$M/leases/board@owner=two,read=slot" 7<"$M/leases/board@owner=one,read=slot"
rm "$M/leases/board@owner=one"
lokt_die
wait_until 10 state_is pool held || fail "the new server does not serve"
same "the hold's slot and the lease's" "1 b" "$(head -n 1 <&9) $(read_all <&8)"
dd status=none <&7 2>said && fail "a lease that has ended is read"
told "Stale file handle"

# ---- a lost hold stops the job ----
exec 6<>"$L/db@read=token"
rm "$L/db@token=$(status db .holder.token)"
read -r line <&6 2>/dev/null && fail "a lost hold reads as $line"
check "why says so" grep -q "the hold is lost" "$M/why"
exec 8<"$M/leases/board@owner=two,read=slot"
rm "$M/leases/board@owner=two"
refute "a lease that has ended since the open is read" read -r line <&8
