# shellcheck shell=bash
# Shell functions for the scripts that run the playground's benchmark. Source lib.sh first.

# bench [FLAG…]: runs the benchmark, and leaves its result in $T/result.
bench() {
	"$LOKT" demo playground bench --dir "$DIR" --json "$@" >"$T/result" || fail "bench $* failed"
}

# ask NODE PATH [FLAG of curl…]: prints the reply. The key lifts the limits on clients.
ask() {
	curl -sS -m 60 -H "X-Playground-Key: $(cat "$DIR/key" 2>/dev/null)" "${URLS[$1]}$2" "${@:3}"
}

# order NODE ACTION [BODY]: posts below /_playground/, and prints the status code.
order() {
	ask "$1" "/_playground/$2" -H 'Content-Type: application/json' -d "${3-}" -o "$T/reply" -w '%{http_code}'
}

# wrk_run SECONDS CONNECTIONS-OF-EACH-NODE [BYTES]: sends the benchmark's writes with wrk, to items that exist.
# Prints {"ops_per_sec","errors"}.
wrk_run() {
	local port
	# shellcheck disable=SC2154 # lib.sh sets lib_tree
	{
		for port in "${PORTS[@]}"; do
			wrk -t 1 -c "$2" -d "$1" --timeout 10 -s "$lib_tree/tests/playground/bench.lua" \
				"http://127.0.0.1:$port" -- "$DIR/key" "${3:-64}" &
		done
		wait
	} | grep '^{' | jq -sc '{ops_per_sec: map(.rate) | add, errors: map(.errors) | add}'
}
