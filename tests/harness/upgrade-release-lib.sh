# shellcheck shell=bash
# The release 8bc865d behind a mount, and work that its upgrade must not disturb. Source it after lib.sh.
#
#	$OLD   the directory with that release's loktfs and lokt; lokt_start uses this loktfs
#	$NEW   the directory with this build's
#
# The functions are about the mount $M. PREFIX begins the names of their locks and files.
need flock
OLD=$("$lib_tree/tests/promises/build-release.sh") || {
	code=$?
	echo "$OLD"
	exit $code
}
NEW=$(realpath "$LOKT_BUILD")
OLD=$(realpath "$OLD")
LOKTFS=$OLD/loktfs

# The release needs fuse_session_custom_io(), which libfuse 3.18.3 and later leave out by default.
mkdir probe
if "$LOKTFS" -o "state=$T/probe.state" "$T/probe" </dev/null >probe.said 2>&1; then
	fusermount3 -u probe
elif grep -q 'cannot open the FUSE session' probe.said; then
	skip "the release 8bc865d cannot serve with this libfuse"
fi

declare -A holders=() waiters=() guards=() before=()

# served_by DIRECTORY: the server and the supervisor run the loktfs in it.
served_by() {
	local pid
	for pid in $(jq '.daemon | .pid, .supervisor_pid' "$M/status.json"); do
		[ "$(readlink "/proc/$pid/exe")" = "$1/loktfs" ] || return 1
	done
}

# release_hands_over: the kernel resends the requests that the release has left. upgrade-release-older.sh is about the others.
release_hands_over() {
	printf '6.9\n%s\n' "$(uname -r)" | sort -VC
}

upgrade() {
	check "the release serves $M" served_by "$OLD"
	check "the upgrade of $M" "$NEW/loktfs" --upgrade "$M"
	wait_until 5 served_by "$NEW" || fail "the release still serves $M"
	lokt_started
}

# holds_listed PREFIX: each holder's lock, kind, process, token and TTL.
holds_listed() {
	jq -c --arg prefix "$1-" '[.locks[] | select(.name | contains($prefix)) |
		[.name, (.holders[] | .kind, .pid, .token, .ttl_ms)]] | sort' "$M/status.json"
}

# holds_begin PREFIX: an open hold, one with a TTL, a lease, a flock(2) in run/, and a job under each version's guard.
holds_begin() {
	local version pid
	hold pid "$1-open" && holders[$1]=$pid
	hold pid "$1-ttl@ttl=1h" && holders[$1]+=" $pid"
	check "a lease" "$OLD/lokt" lock "$1-lease" 1h --mount "$M"
	# shellcheck disable=SC2016 # the inner shell expands it
	local job='echo $$ >"$1.pid"; read -r <"$1.end"'
	mkfifo "$1"-{file,OLD,NEW}.end
	flock "$M/run/$1-file" bash -c "$job" - "$1-file" &
	guards[$1]=$!
	for version in OLD NEW; do
		"${!version}/lokt" guard "$1-$version" --ttl 6s --mount "$M" -- bash -c "$job" - "$1-$version" 2>>guards.said &
		guards[$1]+=" $!"
	done
	for version in file OLD NEW; do
		wait_until 5 test -s "$1-$version.pid" || fail "the job $1-$version does not start: $(<guards.said)"
	done
	before[$1]=$(holds_listed "$1")
	same "holds in ${before[$1]}" 6 "$(jq length <<<"${before[$1]}")"
}

renewed_since() {
	[ "$(status "$1" .holder.renewals)" -gt "$2" ]
}

# holds_kept PREFIX…: each hold is unchanged, each job runs, and each guard renews again from now on.
holds_kept() {
	local prefix name
	local -A renewals=()
	for prefix; do
		for name in "$prefix"-{OLD,NEW}; do
			renewals[$name]=$(status "$name" .holder.renewals)
		done
	done
	for name in "${!renewals[@]}"; do
		wait_until 5 renewed_since "$name" "${renewals[$name]}" || fail "$name is not renewed: $(<guards.said)"
		refute "the job $name runs" lib_dead "$(<"$name.pid")"
	done
	for prefix; do
		same "the holds of $prefix" "${before[$prefix]}" "$(holds_listed "$prefix")"
		for name in open ttl lease OLD NEW; do
			expect 'open EAGAIN' "open:rw:$L/$prefix-$name@try"
		done
		refute "the file is locked" flock -n "$M/run/$prefix-file" true
	done
}

# holds_end PREFIX: each job and its guard end well, and each lock is released.
holds_end() {
	local name pid
	for name in file OLD NEW; do
		echo >"$1-$name.end"
	done
	for pid in ${guards[$1]}; do
		wait "$pid" || fail "a job of $1 ended with $?: $(<guards.said)"
	done
	same "messages of the guards" "" "$(<guards.said)"
	# shellcheck disable=SC2086 # words
	let_go ${holders[$1]}
	code 0 unlock "$1-lease" --mount "$M"
}

# waiter_add PREFIX: one more waiter for the open hold, and one more for the file. None if they could not keep their places.
waiter_add() {
	local pid count
	release_hands_over || served_by "$NEW" || return 0
	queue pid "$1-open" && waiters[$1]+=" $pid"
	count=$(wc -w <<<"${waiters[$1]}")
	flock "$M/run/$1-file" bash -c "echo $count >>$1.order" &
	wait_until 5 lib_waits $! "run%2F$1-file" || fail "flock does not wait"
}

# waiters_served PREFIX: after holds_end, the waiters get both locks in the order in which they came.
waiters_served() {
	local pid
	for pid in ${waiters[$1]}; do
		granted "$pid"
		let_go "$pid"
	done
	check "the file is released" flock -w 60 "$M/run/$1-file" true
	same "the order at the file" "$(seq "$(wc -w <<<"${waiters[$1]}")")" "$(<"$1.order")"
}

# nothing_lost: no hold has ended but by its release. An older kernel may not tell how flock(1) has exited.
nothing_lost() {
	same "lost holds" "" "$(events '(.event | test("-break$|^auto-prune$|^gone$")) and
		(.reason != "unknown" or (.name | startswith("run/") | not))')"
	code 0 audit verify --mount "$M"
}
