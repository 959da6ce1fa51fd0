#!/usr/bin/env bash
# The server dies after it has logged a waiter's lease, on a kernel that resends nothing. The waiter gets EINTR and tries
# again, so it must not keep that lease. See dying.c, and the rules in fs/serve/revival.h.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

with_library dying
dying x b 0
lokt_start no_resend

hold holder deploy
(echo 1h >"$M/leases/deploy@timeout=1m,every=1h") 2>"$T/said" &
waiter=$!
wait_until 5 eval '[ "$(status deploy ".waiters | length")" = 1 ]' || fail "the lease does not wait"
dying s a 1
# shellcheck disable=SC2154 # hold sets it
let_go "$holder"
wait_until 10 lib_dead "$D" || fail "the server does not die"
lokt_started

# The shell opens again after EINTR, or gives up.
wait_until 10 gone "$waiter" || fail "the waiter waits for its own lease"
first=$(events '.event == "acquire" and .kind == "lease"' | head -n 1 | jq .token)
check "the lease is taken back" happened ".event == \"release\" and .token == $first"
check "so is its cooldown" happened ".event == \"cooldown-end\" and .token == $first"
lokt_stop
