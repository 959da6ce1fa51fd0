#!/usr/bin/env bash
# suites: checked first
# lokt lock waits in the queue, and supports slots, shared leases and groups of locks. The daemon decides which user a
# lease belongs to.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start lease_ttl=40m
export LOKT_MOUNT=$M
unset LOKT_OWNER LOKT_AGENT_ID

# waits VAR NAME ARG…: lokt lock NAME waits in the background, and prints to $T/VAR.
waits() {
	"$LOKT" lock "${@:2}" >"$T/$1" 2>&1 &
	printf -v "$1" %s $!
	wait_until 5 lib_waits $! "$2" || fail "$1 does not wait: $(<"$T/$1")"
}

# ---- the queue ----
code 0 lock x --owner a
waits again x 5m --owner a --wait
waits killed x --owner c --wait
waits last x 7m --owner b --timeout 5m
code 0 status x
check "a waiting lease has a process" grep -E "^waiter 3 +b +pid ${last:?} .* for a lease$" "$T/said"
wait_until 5 grep -q "waiting for the lease of your own label a; .* only if this is a repeat of the job .* add --reenter" "$T/again" ||
	fail "it does not say whom it waits for: $(<"$T/again")"
code 0 lock x 9m --owner a --reenter
told "x is leased to a for 9 min"
die KILL "${killed:?}"
code 0 unlock x --owner a
wait "${again:?}" || fail "the first waiter exits with $?"
code 0 unlock x --owner a
wait "$last" || fail "the last waiter exits with $?"
same "each was granted with its TTL" "a 2400000 a 300000 b 420000" \
	"$(events '.event == "acquire"' | jq -r '.owner, .ttl_ms' | xargs)"

waits older x --owner c --wait --latest
waits newer x --owner d --wait --latest
wait "${older:?}"
same "superseded" 2 $?
code 0 unlock x --owner b
wait "${newer:?}" || fail "the latest waiter exits with $?"

# ---- slots, shared leases and groups ----
code 0 lock pool --slots 3 --owner a
code 0 lock pool 5m --slots 3 --owner b
told "pool is leased to b for 5 min, slot 1"
code 2 lock pool --slots 3 --owner b
told "renew it with: lokt renew pool --owner b"
code 1 lock pool --slots 2 --owner c
told "in use with --slots 3"
code 0 renew pool --owner b
told "pool is renewed for 5 min"
code 4 renew pool --owner c
code 3 unlock pool --owner c
code 0 guard pool --slots 3 --ttl 1m -- "$LOKT" renew pool 2m
told "pool is renewed for 2 min"
code 0 lock rig+pool --slots 3 --owner c
told "pool+rig is leased to c for 40 min, slots 2 0"
code 0 renew rig+pool 1h --owner c
code 0 unlock pool+rig --owner c
code 0 unlock pool --owner a
same "the other lease is left" "b 1" "$(status pool '.holders[] | .owner, .slot' | xargs)"
code 0 lock s --shared --owner a
code 0 lock s --shared --owner b
code 2 lock s --owner a --reenter
told "--reenter needs the same names and mode"

for bad in "--latest" "--latest --timeout 0" "--latest --try" "--shared --slots 2" "--every 0"; do
	# shellcheck disable=SC2086
	code 64 lock y $bad
done
code 0 lock y --wait --timeout 0

# ---- in a user namespace the command has another uid than the daemon sees ----
inside() {
	unshare --map-user=1234 --map-group=1234 "$@" >"$T/said" 2>&1
}
cp "$LOKT" "$T" && LOKT=$T/lokt # there root may not enter another user's checkout
inside true || skip "there are no user namespaces"
check "a lease" inside "$LOKT" lock ns --owner ci
inside "$LOKT" unlock ns --owner other
told "not yours, it has another label"
LOKT_OWNER=ci inside "$LOKT" why ns
told "releases your lease"
check "renewed" inside "$LOKT" renew ns --owner ci
check "released" inside "$LOKT" unlock ns --owner ci
