# shellcheck shell=bash
# A private etcd for a test. Source it after lib.sh, which also ends the members with the test.
#
#	$ETCD_OPTIONS                       etcd=URL,etcd=URL,… for loktfs
#	${ETCD_PIDS[I]} ${ETCD_URLS[I]}     member I, from 0; its data is $T/etcd.I and its log $T/etcd.I.log
#
# Set before etcd_start: ETCD and ETCDCTL, the programs; ETCD_SCHEME=https; ETCD_CTL_FLAGS, an array of flags for etcd_ctl;
# ETCD_LISTEN, an array with the IP:PORT of each member for its clients.

ETCD=${ETCD:-etcd} ETCDCTL=${ETCDCTL:-etcdctl}
ETCD_PIDS=() ETCD_URLS=() ETCD_CTL_FLAGS=() ETCD_LISTEN=() etcd_own=()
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
	local own
	read -ra own <<<"${etcd_own[$1]-}"
	"$ETCD" --name "e$1" --data-dir "$T/etcd.$1" --logger zap \
		--listen-client-urls "${ETCD_URLS[$1]}" --advertise-client-urls "${ETCD_URLS[$1]}" \
		--listen-peer-urls "${etcd_peers[$1]}" --initial-advertise-peer-urls "${etcd_peers[$1]}" \
		--initial-cluster "$etcd_cluster" --initial-cluster-token "${T##*/}" \
		--election-timeout 500 --heartbeat-interval 50 "${etcd_flags[@]}" "${own[@]}" \
		</dev/null >>"$T/etcd.$1.log" 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- &
	ETCD_PIDS[$1]=$!
	disown $! # a plain `wait` must not wait for it
}

# etcd_prepare I: gives a new member its addresses.
etcd_prepare() {
	rm -rf "$T/etcd.$1" "$T/etcd.$1.log"
	ETCD_URLS[$1]=${ETCD_SCHEME:-http}://${ETCD_LISTEN[$1]:-127.0.0.1:$(etcd_port)}
	etcd_peers[$1]=http://127.0.0.1:$(etcd_port)
}

# etcd_await I…: waits until new members serve.
etcd_await() {
	local i
	for i; do
		wait_until 10 grep -q 'serving client traffic' "$T/etcd.$i.log" ||
			fail "etcd does not start: $(tail -n 3 "$T/etcd.$i.log")"
	done
}

# etcd_start N [FLAG…]: starts a new etcd of N members, and waits until all of them serve. It replaces a previous one.
etcd_start() {
	local i
	etcd_kill "${!ETCD_PIDS[@]}"
	ETCD_PIDS=() ETCD_URLS=() ETCD_OPTIONS='' etcd_peers=() etcd_own=() etcd_cluster='' etcd_flags=("${@:2}")
	for ((i = 0; i < $1; i++)); do
		etcd_prepare $i
		ETCD_OPTIONS+=${ETCD_OPTIONS:+,}etcd=${ETCD_URLS[i]}
		etcd_cluster+=${etcd_cluster:+,}e$i=${etcd_peers[i]}
	done
	etcd_resume "${!ETCD_URLS[@]}"
	etcd_await "${!ETCD_URLS[@]}"
}

# etcd_start_alone I [FLAG…]: starts member I as an empty etcd of its own. ETCD_OPTIONS does not get it.
etcd_start_alone() {
	etcd_prepare "$1"
	etcd_own[$1]="--initial-cluster e$1=${etcd_peers[$1]} ${*:2}"
	etcd_launch "$1"
	etcd_await "$1"
}

# etcd_start_learner I: adds member I as a learner. ETCD_OPTIONS does not get it. Start etcd with --strict-reconfig-check=false.
etcd_start_learner() {
	etcd_prepare "$1"
	etcd_own[$1]="--initial-cluster $etcd_cluster,e$1=${etcd_peers[$1]} --initial-cluster-state existing"
	wait_until 5 etcd_add_learner "$1" || fail "etcd takes no learner"
	etcd_launch "$1"
	etcd_await "$1"
}

# etcd_add_learner I: adds the learner unless an earlier attempt has. Succeeds once each running member knows it.
etcd_add_learner() {
	local i
	etcd_ctl member add "e$1" --learner --peer-urls "${etcd_peers[$1]}"
	for i in "${!ETCD_PIDS[@]}"; do
		[[ $(etcd_ctl_at "$i" member list) = *"${etcd_peers[$1]}"* ]] || return
	done
}

# etcd_replace I: a killed member comes back empty, and gets its data from the others. Start etcd with --strict-reconfig-check=false.
etcd_replace() {
	local id
	id=$(etcd_ctl member list | sed -n "s/, started, e$1,.*//p")
	wait_until 10 etcd_ctl member remove "$id" || fail "etcd does not remove member $1"
	wait_until 10 etcd_ctl member add "e$1" --peer-urls "${etcd_peers[$1]}" || fail "etcd does not add member $1"
	rm -r "$T/etcd.$1" "$T/etcd.$1.log"
	etcd_own[$1]="--initial-cluster-state existing"
	etcd_launch "$1"
	etcd_await "$1"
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

# etcd_ctl_at I ARGUMENT…: etcdctl, at one member.
etcd_ctl_at() {
	ETCDCTL_API=3 "$ETCDCTL" --endpoints "${ETCD_URLS[$1]}" "${ETCD_CTL_FLAGS[@]}" "${@:2}"
}

# etcd_find_leader: sets etcd_found to the index of the running member that leads. Fails if there is none.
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

# proxy_start MODE…: starts etcd-proxy.js before member 0, and sets `proxy` to its address. Its output is in $T/$proxy.
proxy_start() {
	proxy=127.0.0.1:$(etcd_port)
	node "$lib_tree/tests/harness/helpers/etcd-proxy.js" "${proxy#*:}" "${ETCD_URLS[0]}" "$@" >"$T/$proxy" 2>&1 &
	wait_until 10 grep ready "$T/$proxy" || fail "the proxy does not start: $(<"$T/$proxy")"
}

# doctor_says TEXT: lokt doctor prints this, with any exit code. Its output is in $T/said.
doctor_says() {
	"$LOKT" doctor >"$T/said" 2>&1
	grep -qF -- "$1" "$T/said"
}

# doctor_awaited TEXT: waits until it does.
doctor_awaited() {
	wait_until 10 doctor_says "$1" || fail "doctor does not say '$1': $(<"$T/said")"
}

# doctor_is_content: it has no warning about etcd, except that there are few members.
doctor_is_content() {
	doctor_says "this host serves" && ! grep -E '^(warn|fail) +(etcd|history|quota) ' "$T/said"
}

# member_is URL STATE: lokt status --hosts shows a member of etcd in this state.
member_is() {
	"$LOKT" status --hosts >"$T/said" 2>&1
	grep -E "^$1 +$2 " "$T/said"
}
