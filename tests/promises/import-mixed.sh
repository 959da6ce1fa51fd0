#!/usr/bin/env bash
# An import needs all hosts of a cluster to be newer than the release 8bc865d. The error names one that is not.
. "$(dirname "$0")/../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/move-lib.sh" || exit 1
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1

etcd_start 1 --unsafe-no-fsync
host_start early session_ttl=1m
echo 1h >"$M/leases/kept" && echo data >"$M/files/f" || exit 1
code 1 export
told "the running daemon is too old; upgrade it with loktfs --upgrade"

LOKTFS=$NEW/loktfs host_start late session_ttl=1m
"$LOKT" export >"$T/saved" || fail "cannot export while a host is old"
rm "$M/leases/kept" "$M/files/f"
code 1 import "$T/saved"
told "host early runs a loktfs that is too old for an import; upgrade it"
same "leases and files" "" "$(find "$M/leases" "$M/files" -mindepth 1)"

on early
upgrade
on late
wait_until 10 jq -e '.cluster.rules == 2' "$M/status.json" || fail "the rules stay old"
code 0 import "$T/saved"
same "the file" data "$(<"$M/files/f")"
code 0 exists kept
