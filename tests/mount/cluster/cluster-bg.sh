#!/usr/bin/env bash
# suites: checked
# Checks that with the option bg, a host that has joined before can mount while etcd is unreachable. Until etcd answers,
# it must grant nothing, and must not look like a mount without locks.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

etcd_start 1
host_start a bg
echo 1h >a/leases/kept
echo data >a/files/f
lokt_stop
etcd_kill 0

# These two take several seconds to fail, so they run meanwhile.
mkdir plain new
cp -a a.state plain.state
"$LOKTFS" -o "state=$T/plain.state,cluster=test,$ETCD_OPTIONS" plain 2>plain.said &
plain=$!
"$LOKTFS" -o "bg,state=$T/new.state,cluster=test,$ETCD_OPTIONS" new 2>new.said &
new=$!

lokt_start "bg,cluster=test,host=a,$ETCD_OPTIONS,session_ttl=$HOST_TTL"
lokt_stop
lokt_start "bg,cluster=test,host=a,$ETCD_OPTIONS,session_ttl=$HOST_TTL"
check "it says so" grep -q 'no locks are granted until this host has joined test' "$T/daemon.log"
take waiter x
"$LOKT" guard y -- touch guarded 2>guard.said &
guard=$!
(echo 1h >a/leases/z@timeout=10m) &
leaser=$!
"$LOKT" lock w 1h --wait >lock.said 2>&1 &
locker=$!

for path in files/f run/none leases/kept leases/kept@timeout=1s freezes/kept status/kept.json; do
	expect 'open EIO' "open:rd:a/$path"
done
for folder in locks leases freezes status files run; do
	refute "a listing of $folder" ls "a/$folder"
done
same "status.json" '["loading",null,null,null]' "$(jq -c '[.cluster.state, .locks, .freezes, .totals]' a/status.json)"
same "metrics about locks" "" "$(grep -v '^#\|^lokt_log_\|^lokt_requests_' a/metrics | grep 'held\|hold\|lease')"
check "why" grep -q "has not read the cluster's state" a/why
for command in status "status kept" "why kept" "exists kept" "top" doctor export; do
	# shellcheck disable=SC2086 # words
	"$LOKT" $command >said 2>&1 && fail "lokt $command succeeds: $(<said)"
	told 'not serving (loading)'
done
code 0 why
told 'not serving (loading)'
expect 'open EIO' open:rw:a/locks/free@try
lokt_die

wait $plain && fail "it mounts without bg"
wait $new && fail "a new host mounts"
same "their reasons" 2 "$(cat plain.said new.said | grep -c 'cannot join test')"
check "an upgrade" "$LOKTFS" --upgrade "$M"
for pid in "$waiter" $guard $leaser $locker; do
	check "each still waits: $(cat guard.said lock.said)" kill -0 "$pid"
done
refute "no job has run" test -e guarded

etcd_resume 0
wait_until 30 serving a || fail "it does not serve: $(jq .cluster a/status.json)"
granted "$waiter"
finished $guard $leaser $locker
check "the job has run" test -e guarded
same "the file" data "$(<a/files/f)"
expect 'open EAGAIN' open:rw:a/locks/kept@try
let_go "$waiter"

# etcd comes back without the cluster. The waits end, and no message claims a state or a change.
lokt_started
lokt_stop
etcd_kill 0
lokt_start "bg,cluster=test,host=a,$ETCD_OPTIONS,session_ttl=$HOST_TTL"
take waiter x
rm -r "$T/etcd.0/member"
etcd_resume 0
wait_until 30 lib_opened "$waiter" EIO || fail "the wait does not end: $(said "$waiter")"
code 1 status
told 'etcd has no such cluster'
refute "a false claim" grep 'may still take effect\|its state is' "$T/said"
