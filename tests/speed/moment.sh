#!/usr/bin/env bash
# Runs one benchmark for a moment, and checks that it prints its figures: moment.sh NAME
# Their values are not judged, so the benchmark runs with nice(1) beside other tests.
. "$(dirname "$0")/../harness/lib.sh" || exit 1

# prints COMMAND…: a command of tests/ succeeds on this build. Its output is in $T/said.
prints() {
	# shellcheck disable=SC2154 # lib.sh sets lib_tree
	TMPDIR=$T nice "$lib_tree/tests/$1" --build "$LOKT_BUILD" "${@:2}" >"$T/said" 2>&1 || fail "$*: $(<"$T/said")"
	cat "$T/said"
}

bench() {
	prints bench --quick --rounds 1 --seconds 0.1 "$@"
}

# rows COUNT PATTERN: so many lines of the output match.
rows() {
	same "the lines like '$2'" "$1" "$(grep -cE "$2" "$T/said")"
}

case ${1-} in
tables)
	need redis-cli
	bench
	rows 7 '^\| [0-9]+ \| (own|one|) \|( [0-9,]+ \|){6}'
	rows 4 '^\| [0-9,]+ \|( [0-9]+ / [0-9]+ \|){5}'
	rows 2 '^\| `(flock FILE|lokt guard x --) true` \| [0-9]+ \|'
	rows 1 '^- a hand-over of a named slot.*: [0-9.]+ '
	rows 1 '^- at least 0.80 of the logged floor.*: [0-9.]+ '
	;;
before)
	bench --before "$LOKTFS" --only lokt,flock,cycles,guard
	rows 7 '^\| [0-9]+ \| (own|one|) \|( [0-9,]+ \|){3}'
	rows 1 '^- no row slower than before.*: [0-9.]+ '
	rows 1 '^\| `the same, before` \| [0-9]+ \|'
	rows 1 '^The speed of `guard` is [0-9.]+ '
	;;
jobs)
	need etcd etcdctl python3
	prints speed/records --limit 16 --size 100 --log 1 --rounds 1
	rows 2 '^\| (typical|longest) \|( [0-9,.]+ \|){7}'
	rows 6 '^\| [^|]+, (ms|KiB) \|( [0-9,.]+ \|){3}'
	rows 3 '^\| `lokt [^|]+` \|( [0-9,.]+ \|){2}$'
	rows 6 '^\| `[^|]+` \|( [0-9,.]+ \|){2} [0-9.]+ times \|$'
	;;
cluster)
	need etcd etcdctl
	bench --cluster
	rows 3 '^\| [0-9]+ \| (own|one) \|( [0-9.]+ \|){3}'
	;;
fleet)
	need etcd etcdctl python3
	bench --fleet 5
	rows 16 '^\| [^|]+ \| -?[0-9.]+ \|$'
	;;
distance)
	need etcd etcdctl python3
	bench --distance 2 --before "$LOKTFS"
	rows 1 '^The measured round trip is [0-9.]+ ms'
	rows 6 '^\| [a-z ]+ \|( [0-9.]+ \|){5}$'
	rows 2 '^\| (lokt|before) \|( [0-9.]+ \|){4}$'
	;;
profile)
	bench --profile --only lokt,logged
	rows 2 '^### '
	;;
recovery)
	prints speed/recovery --events 8000 --cached
	rows 3 '^cached +[0-9]+ ms +events=[0-9]+'
	;;
revival)
	need python3
	prints speed/revival --kills 1 --scale 0.02
	rows 4 ' [0-9.]+ ms, +[0-9.]+ at most$'
	;;
*) fail "usage: moment.sh tables|before|jobs|cluster|fleet|distance|profile|recovery|revival" ;;
esac
