# shellcheck shell=bash
# A private etcd for a test. Source it after lib.sh, which also ends the members with the test.
#
#	$ETCD_OPTIONS                       etcd=URL,etcd=URL,… for loktfs
#	${ETCD_PIDS[I]} ${ETCD_URLS[I]}     member I, from 0; its data is $T/etcd.I and its log $T/etcd.I.log
#
# Set before etcd_start: ETCD and ETCDCTL, the programs; ETCD_SCHEME=https; ETCD_CTL_FLAGS, an array of flags for etcd_ctl.

ETCD=${ETCD:-etcd} ETCDCTL=${ETCDCTL:-etcdctl}
ETCD_PIDS=() ETCD_URLS=() ETCD_CTL_FLAGS=()
need "$ETCD" "$ETCDCTL"

# etcd_port: prints a free port. It lies below the kernel's ephemeral range, and a folder in $T reserves it against
# parallel tests, also while its member is down.
etcd_port() {
	local port claims
	while :; do
		port=$((10000 + SRANDOM % 22000))
		mkdir "$T/port.$port" 2>/dev/null || continue
		claims=("${T%/*}"/lokt-test.*/"port.$port")
		[ ${#claims[@]} -gt 1 ] || grep -qs "$(printf ':%04X ' $port)" /proc/net/tcp{,6} || break
	done
	echo $port
}

# etcd_launch I: starts a member's process, and does not wait.
etcd_launch() {
	"$ETCD" --name "e$1" --data-dir "$T/etcd.$1" --logger zap \
		--listen-client-urls "${ETCD_URLS[$1]}" --advertise-client-urls "${ETCD_URLS[$1]}" \
		--listen-peer-urls "${etcd_peers[$1]}" --initial-advertise-peer-urls "${etcd_peers[$1]}" \
		--initial-cluster "$etcd_cluster" --initial-cluster-token "${T##*/}" \
		--election-timeout 500 --heartbeat-interval 50 "${etcd_flags[@]}" \
		</dev/null >>"$T/etcd.$1.log" 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- &
	ETCD_PIDS[$1]=$!
	disown $! # a plain `wait` must not wait for it
}

# etcd_start N [FLAG…]: starts a new etcd of N members, and waits until all of them serve. It replaces a previous one.
etcd_start() {
	local i
	etcd_kill "${!ETCD_PIDS[@]}"
	ETCD_PIDS=() ETCD_URLS=() ETCD_OPTIONS='' etcd_peers=() etcd_cluster='' etcd_flags=("${@:2}")
	for ((i = 0; i < $1; i++)); do
		rm -rf "$T/etcd.$i" "$T/etcd.$i.log"
		ETCD_URLS[i]=${ETCD_SCHEME:-http}://127.0.0.1:$(etcd_port)
		etcd_peers[i]=http://127.0.0.1:$(etcd_port)
		ETCD_OPTIONS+=${ETCD_OPTIONS:+,}etcd=${ETCD_URLS[i]}
		etcd_cluster+=${etcd_cluster:+,}e$i=${etcd_peers[i]}
	done
	etcd_resume "${!ETCD_URLS[@]}"
	for i in "${!ETCD_URLS[@]}"; do
		wait_until 10 grep -q 'serving client traffic' "$T/etcd.$i.log" ||
			fail "etcd does not start: $(tail -n 3 "$T/etcd.$i.log")"
	done
}

# etcd_kill I…: kills members, and waits for their end. Their data stays.
etcd_kill() {
	local i
	for i; do
		[ -n "${ETCD_PIDS[i]-}" ] || continue
		kill -KILL "${ETCD_PIDS[i]}" 2>/dev/null
		wait_until 5 gone "${ETCD_PIDS[i]}" || fail "member $i of etcd survived SIGKILL"
		unset 'ETCD_PIDS[i]'
	done
}

# etcd_pause I…: stops members with SIGSTOP.
etcd_pause() {
	local i
	for i; do
		kill -STOP "${ETCD_PIDS[i]}"
		wait_until 5 lib_stopped "${ETCD_PIDS[i]}" || fail "member $i of etcd does not stop"
	done
}

# etcd_resume I…: continues paused members and restarts killed ones. It does not wait, as they may lack a quorum.
etcd_resume() {
	local i
	for i; do
		kill -CONT "${ETCD_PIDS[i]-none}" 2>/dev/null || etcd_launch "$i"
	done
}

# etcd_ctl ARGUMENT…: etcdctl, at the members that are running.
etcd_ctl() {
	local i urls=''
	for i in "${!ETCD_PIDS[@]}"; do
		lib_stopped "${ETCD_PIDS[i]}" || urls+=${urls:+,}${ETCD_URLS[i]}
	done
	[ -n "$urls" ] || fail "no member of etcd is running"
	ETCDCTL_API=3 "$ETCDCTL" --endpoints "$urls" "${ETCD_CTL_FLAGS[@]}" "$@"
}

# Sets etcd_found to the index of the running member that leads. Fails if there is none.
etcd_find_leader() {
	local url
	url=$(etcd_ctl endpoint status | sed -nE 's/^([^,]*), .*, true, false, [0-9]+, .*/\1/p')
	for etcd_found in "${!ETCD_URLS[@]}"; do
		[ "${ETCD_URLS[etcd_found]}" != "$url" ] || return 0
	done
	return 1
}

# etcd_leader: waits for a leader, and prints its index.
etcd_leader() {
	wait_until 5 etcd_find_leader || fail "etcd elects no leader" >&2
	echo "$etcd_found"
}
