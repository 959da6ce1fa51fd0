# shellcheck shell=bash
# For tests that run on one host, and with LOKT_BACKEND=cluster on three. Source lib.sh of the harness first.

# hosts_start OPTIONS: mounts the hosts with byte ranges and with servers that obey dying(). Exports their names as HOSTS.
hosts_start() {
	local host
	export HOSTS=m
	with_library dying
	dying x b 0
	if on_cluster; then
		. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
		backend_prepare
		HOSTS='c b m'
		for host in $HOSTS; do
			LOKT_BACKEND=local host_start "$host" "ranges,session_ttl=2m,$1"
		done
	else
		lokt_start "$1"
	fi
}
