#!/usr/bin/env bash
# suites: checked
# A single host joins a cluster with the same state directory, but only if it has no leases, freezes, cooldowns, watches or
# files. Its log is kept, and the cluster's tokens continue above the host's earlier ones.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/move-lib.sh" || exit 1
. "$lib_tree/tests/harness/damage-lib.sh" || exit 1

# rejected TEXT OPTIONS: the host does not mount, and keeps its log.
rejected() {
	local before
	before=$(cat "$S"/log.* | cksum)
	"$LOKTFS" -o "state=$S,cluster=test,$2" "$M" >said 2>&1 && fail "it mounts with $2"
	told "$1"
	same "its log" "$before" "$(cat "$S"/log.* | cksum)"
}

etcd_start 1
host_start a
single b restored # its tokens are far ahead
while IFS='|' read -r live make remove; do
	check "$make" bash -c "$make"
	lokt_stop
	rejected "$live 1" "$ETCD_OPTIONS"
	single b
	check "$remove" bash -c "$remove"
done <<-'END'
	leases|"$LOKT" lock x 1h|"$LOKT" unlock x
	freezes|"$LOKT" freeze x 1h|"$LOKT" unfreeze x
	cooldowns|"$LOKT" guard x --every 1h -- true|"$LOKT" unlock x --force
	watches|"$LOKT" guard x --overdue-after 1h -- true|"$LOKT" jobs --forget x
	files|: >b/files/f|rm b/files/f
END
token=$(jq .token "$L/x")
lokt_stop

# A log that lacks synced lines may have had leases in them.
if attributes_work; then
	file=$(lib_stored | tail -n 1)
	cp "$file" whole && head -n 1 whole >"$file"
	rejected "damaged" "$ETCD_OPTIONS"
	cat whole >"$file"
fi

# A join that fails loses nothing.
rejected "cannot load" "$ETCD_OPTIONS,user=u,password_file=$T/none"
single b
refute "a warning" grep "served before" "$T/daemon.log"
check "the history" happened ".token == $token"
lokt_stop
history=$(cat "$S"/log.* | cksum)

host_start b
same "the old log" "$history" "$(cat "$S"/single-host.*/log.* | cksum)"
for host in b a; do
	(($(jq .token $host/locks/x) > token)) || fail "$host repeats a token"
done
catch_up a b
code 0 audit verify
lokt_stop
host_start b
