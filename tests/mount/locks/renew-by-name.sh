#!/usr/bin/env bash
# suites: checked first
# Checks that a renewal which gives only a name reaches no other job's lease.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M
renew() { bash -c 'echo "$1" >"$0/renew"' "$M" "$*" 2>"$T/error"; }
ttl_is() { same "the TTL of $1" $(($2 * 60000)) "$(status "$1" .holder.ttl_ms)"; }

# ---- a job whose hold is lost ----
exec 9>"$L/a+load@ttl=100ms"
wait_until 5 state_is load free || fail "the hold does not expire"
code 0 lock load 10m
refute "the file renew" renew load 1m
check "$(<"$T/error")" grep -q 'Stale file handle' "$T/error"
check "$(<"$M/why")" grep -q 'is lost, so stop its job; if the lease is yours, first close' "$M/why"
code 4 renew load 1m
told "this job has lost load"
ttl_is load 10
check ">> is not checked" eval 'echo 11m >>"$M/leases/load"'
code 0 lock other 10m
check "another name" renew other 11m
exec 9>&-
check "the advice" renew load 12m
code 0 renew load 13m
ttl_is load 13

# ---- a hold beside a lease is not lost ----
for option in shared slots=2; do
	name=${option%=*}
	echo 10m >"$M/leases/$name@$option"
	exec 9>"$L/$name@$option,ttl=10m"
	check "a hold with $option" renew "$name" 11m
	code 0 renew "$name" 12m
	exec 9>&-
done

# ---- a lease with a label ----
code 0 lock db 10m --owner job-2
refute "another job's lease" renew db 1m
check "$(<"$T/error")" grep -q 'not permitted' "$T/error"
why=$(<"$M/why")
ttl_is db 10
same "the file in why" leases/db@owner=job-2 "${why##* with >> to }"
check "the advice" eval 'echo 11m >>"$M/leases/db@owner=job-2"'
code 0 renew db 12m --owner job-2
ttl_is db 12
echo 10m >"$M/leases/mine@owner=job-1"
check "an ancestor's lease" renew mine 11m
ttl_is mine 11
code 0 guard job --grace 1m -- sh -c 'echo job >"$LOKT_MOUNT/renew"'
