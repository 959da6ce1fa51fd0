# shellcheck shell=bash
# Hosts of a cluster, for the tests. Source lib.sh first, and call etcd_start. The host NAME is mounted at $T/NAME.
. "$(dirname "${BASH_SOURCE[0]}")/etcd-lib.sh" || exit 1

# The session_ttl of a host whose options have none. It is short, so that no test waits a minute for the end of a session. If it
# is empty, the host gets the daemon's default.
HOST_TTL=10s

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
	lokt_start "cluster=test,host=$1,$ETCD_OPTIONS${HOST_TTL:+,session_ttl=$HOST_TTL}${2:+,$2}"
	wait_until 15 serving "$1" || fail "$1 does not serve: $(jq .cluster "$M/status.json")"
}

# logs_agree NAME…: the audit logs of these hosts are the same.
logs_agree() {
	local name
	for name in "${@:2}"; do
		cmp -s "$T/$1/audit.jsonl" "$T/$name/audit.jsonl" || return
	done
}

# at NAME: `on`, and D is this host's server.
at() {
	on "$1"
	lokt_started
}

# catch_up NAME…: each host shows all that is committed by now, since it has had a grant.
catch_up() {
	local name
	for name; do
		: <"$T/$name/locks/catch-up@shared" || fail "$name grants nothing"
	done
}

# host_crash NAME: its supervisor and server are killed, and its mount is cleared.
host_crash() {
	local supervisor
	at "$1"
	supervisor=$(jq .daemon.supervisor_pid "$M/status.json")
	kill -STOP "$supervisor" "$D" # each would start the other again
	kill -KILL "$supervisor" "$D"
	wait_until 5 lib_dead "$D" && wait_until 5 lib_dead "$supervisor" || fail "$1 survived SIGKILL"
	fusermount3 -uz "$M" || fail "cannot clear the dead mount"
}

# finished PID…: each process ends with success.
finished() {
	local pid
	for pid; do
		wait "$pid" || fail "a process in the background ended with $?"
	done
}
