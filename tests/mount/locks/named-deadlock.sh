#!/usr/bin/env bash
# suites: checked kernel
# A wait for one's own named slots fails as a deadlock, and a wait for a slot that somebody else can release does not.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/named-lib.sh" || exit 1

lokt_start deadlock_timeout=50ms
named_pool gpu 0 1 2

expect "open EDEADLK" "open:rw:$L/gpu@take=2" "open:rw:$L/gpu@take=2,timeout=20s"
expect "open EDEADLK" "open:rw:$L/gpu" "open:rw:$L/gpu.0@timeout=20s"
expect "open EDEADLK" "open:rw:$L/gpu.1" "open:rw:$L/gpu@take=3,timeout=20s"

# The descriptor of the file's only hold is known even if it was inherited.
exec 9<>"$L/gpu"
expect "open EDEADLK" "open:rw:$L/gpu.0@timeout=5s"
exec 9>&-

# The opener's exit or a TTL ends these holds, so a child that has inherited one is not stuck.
for pair in 'gpu@bind=pid gpu@take=3' 'a@slots=2,bind=pid a@slots=2,take=2' 'b@slots=2,ttl=1m b@slots=2,take=2'; do
	(
		exec 9<>"$L/${pair% *}"
		sleep 0.1 # the child must be younger than the hold
		expect "open ETIMEDOUT" "open:rw:$L/${pair#* },timeout=1s"
	) || fail "no wait under ${pair% *}"
done

# The other holder has opened the same file.
hold other gpu
expect "open ETIMEDOUT" "open:rw:$L/gpu" "open:rw:$L/gpu.0@timeout=1s"
hold third gpu
expect "open ETIMEDOUT" "open:rw:$L/gpu" "open:rw:$L/gpu@timeout=1s"
let_go "$other" "$third"
