# shellcheck shell=bash
# For tests that the job of a broken hold is dead before the next one starts. Source it after guard-lib.sh.

# breaks_late NAME: starts a guarded job and breaks its hold, while its warden is stopped. The warden goes on 0.2 s later.
breaks_late() {
	local warden
	rm -f "$1.pid"
	guard "$1" -- ./work "$1"
	warden=$(pgrep -P "${guards[$1]}" -x lokt-warden) || fail "the guard of $1 has no warden"
	kill -STOP "$warden"
	check "the break" rm "$L/$1@token=$(status "$1" .holder.token)"
	(sleep 0.2 && kill -CONT "$warden") &
}

# follows NAME COMMAND…: the command gets the lock. The broken job is dead by then, unless a second has passed since the break.
follows() {
	local broken
	check "the next holder: ${*:2}" "${@:2}"
	if runs "$1"; then
		broken=$(events ".event == \"force-break\" and .name == \"$1\"" | jq -rs last.ts)
		(($(date +%s%3N) - $(date -d "$broken" +%s%3N) >= 900)) || fail "the job of $1 runs beside: ${*:2}"
	fi
	returns "$1" 137
}

# handovers_check MOUNT: each kind of request on that mount waits for the death of a job whose hold on $M is broken.
handovers_check() {
	breaks_late a
	follows a "$LOKT" guard a --try --mount "$1" -- true
	breaks_late b
	follows b sh -c 'true >"$0"' "$1/leases/b"
	breaks_late c
	follows c sh -c 'true <"$0"' "$1/locks/other+c"

	# A guard that never kills its job delays the next one, but does not keep it out.
	guard warned --on-lost warn -- ./work warned
	code 0 unlock warned --force
	code 0 guard warned --try --mount "$1" -- true
	kill -KILL "$(<warned.pid)"
}
