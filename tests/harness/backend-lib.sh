# shellcheck shell=bash
# The backend that a test runs on; lib.sh sources this file. With LOKT_BACKEND=cluster, lokt_start mounts the only host of
# a cluster on a private etcd. Otherwise it mounts a single host.

# on_cluster: this run uses the cluster.
on_cluster() {
	[ "${LOKT_BACKEND-}" = cluster ]
}

# unless_cluster QUOTE: guards a case that cannot hold on a cluster, and returns false there. QUOTE is the difference, in
# the words of lokt-cluster(7), or of a part "In a cluster" of lokt-formats(5). The test fails if they do not have them.
unless_cluster() {
	local section
	on_cluster || return 0
	section=$({ "$MANUAL" text lokt-formats.5 'In a cluster' && "$MANUAL" text lokt-cluster.7; } | tr -s ' \n' ' ')
	[[ -n $1 && $section = *"$1"* ]] || fail "the manuals do not say of a cluster: '$1'"
	echo "left out on a cluster: $1"
	return 1
}

# skip_on_cluster QUOTE: the same for a whole script.
skip_on_cluster() {
	unless_cluster "$1" >"$T/left-out" || skip "$(<"$T/left-out")"
}

# backend_prepare: starts etcd if the backend needs it. A script that mounts in subshells must call it first.
backend_prepare() {
	on_cluster && [ -z "${ETCD_OPTIONS-}" ] || return 0
	backend_program=$ETCD
	ETCD=backend_etcd etcd_start 1 --unsafe-no-fsync
}

# backend_etcd ARGUMENT…: etcd, outside the test's process group. lib_clean kills it last, because a daemon that finds no
# etcd takes 1.5 s to end.
backend_etcd() {
	echo $BASHPID >"$T/backend.pid"
	exec setsid "$backend_program" "$@"
}

# backend_options: prints the mount options for the backend, each after a comma. An empty state directory starts a new
# cluster, as it starts a new log on a single host. The session is long, so that a busy machine does not lose it.
backend_options() {
	on_cluster || return 0
	[ -e "$S.cluster" ] && [ -n "$(ls -A "$S" 2>/dev/null)" ] || echo "test$SRANDOM" >"$S.cluster"
	echo ",cluster=$(<"$S.cluster"),$ETCD_OPTIONS,session_ttl=2m"
}

# backend_serves: the mount at $M grants locks.
backend_serves() {
	! on_cluster || [ "$(jq -r .cluster.state "$M/status.json")" = serving ]
}

case ${LOKT_BACKEND:-local} in
local) ;;
cluster) . "$lib_tree/tests/harness/etcd-lib.sh" || exit 1 ;;
*) fail "LOKT_BACKEND=$LOKT_BACKEND is unknown; use local or cluster" ;;
esac
