#!/usr/bin/env bash
# A host that was down during the cluster's upgrade starts its old daemon again. The daemon is refused if the cluster now
# uses a newer protocol version (.cluster.rules in status.json) than the daemon knows. Otherwise the daemon serves, and
# no lock is lost when it is upgraded.
. "$(dirname "$0")/../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1

etcd_start 1
host_start a session_ttl=10m
host_start b session_ttl=2s
state=$S
host_crash b

at a
old_rules=$(jq .cluster.rules "$M/status.json")
check "the upgrade" "$NEW/loktfs" --upgrade "$M"
wait_until 30 shows ".cluster.rules == $RULES" || fail "the rules do not rise"
exec 9<>a/locks/kept

if ((old_rules < RULES)); then
	timeout 60 "$OLD/loktfs" -f -o "state=$state,cluster=test,host=b,$ETCD_OPTIONS" "$T/b" >said 2>&1 9>&-
	told "upgrade it"
	LOKTFS=$NEW/loktfs host_start b session_ttl=10m 9>&-
else
	host_start b session_ttl=10m 9>&-
	upgrade 9>&-
fi
refute "the host reports a restore" grep "restored from a backup" daemon.log
check "the lock is still held" grep -q '"held"' b/status/kept.json
same "the limit of jobs" 256/1024 "$(events '.event == "settings"' | jq -rs 'last.settings.max_jobs')"
