# shellcheck shell=bash
# Hosts of a cluster, for the tests. Source lib.sh first, and call etcd_start. The host NAME is mounted at $T/NAME.
. "$(dirname "${BASH_SOURCE[0]}")/etcd-lib.sh" || exit 1

# on NAME: the functions of lib.sh, and M, L, S and LOKT_MOUNT, are about this host from now on.
on() {
	M=$T/$1 L=$T/$1/locks S=$T/$1.state
	export LOKT_MOUNT=$M
}

# serving NAME: the host grants locks.
serving() {
	[ "$(jq -r .cluster.state "$T/$1/status.json")" = serving ]
}

# host_start NAME [OPTIONS]: mounts a host, waits until it serves, and is `on` it.
host_start() {
	on "$1"
	mkdir -p "$M"
	lokt_start "cluster=test,host=$1,$ETCD_OPTIONS${2:+,$2}"
	wait_until 15 serving "$1" || fail "$1 does not serve: $(jq .cluster "$M/status.json")"
}

# logs_agree NAME…: the audit logs of these hosts are the same.
logs_agree() {
	local name
	for name in "${@:2}"; do
		cmp -s "$T/$1/audit.jsonl" "$T/$name/audit.jsonl" || return
	done
}
