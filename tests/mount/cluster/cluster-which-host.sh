#!/usr/bin/env bash
# suites: checked
# Advice points to the right host: lokt unmount names the process on its own host, and lokt why does not send the reader to a
# host that is gone.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

etcd_start 1 --unsafe-no-fsync
host_start a session_ttl=1m
hold leader scheduler
hold first index@shared
host_start b session_ttl=1m
queue standby scheduler
hold second index@shared

# ---- unmount ----
code 2 unmount "$M"
check "the standby is named" grep -E "^scheduler is held by .*pid $leader on a.*; on this host, .*\\(pid $standby\\) waits for it\$" "$T/said"
check "the second reader is named" grep -E "^index is held by .*; on this host, .*\\(pid $second\\) holds it\$" "$T/said"
on a
code 2 unmount "$M"
told "pid $leader on a"
refute "the leader is named twice" grep "on this host" "$T/said"
let_go "$leader" "$first"

# ---- why ----
on b
code 0 lock reboot 30d --slots 2 --owner web2
on a
code 0 lock reboot 30d --slots 2 --owner web1
on b
code 2 why reboot
told "ask web2 on b"
refute "a live host is called gone" grep gone "$T/said"

code 0 unmount "$T/a"
wait_until 20 eval '"$LOKT" status --hosts | grep -q "^a  *gone"' || fail "a is not gone"
code 2 why reboot
told "the host a is gone"
refute "why advises asking the host" grep -w ask "$T/said"
advice=$(sed -n 's/^  lokt \(unlock .* --token [0-9]*\) .*/\1/p' "$T/said")
# shellcheck disable=SC2086 # the advice is words
code 0 $advice
same "the lease that stays" web2 "$(status reboot '[.holders[].owner] | join(" ")' -r)"
