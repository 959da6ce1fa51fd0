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

	breaks_late d
	follows d "$LOKT" guard d --timeout 50ms --mount "$1" -- true

	# A guard that never kills its job delays the next one, but does not keep it out.
	local name
	for name in tried timed cancelled twice; do
		guard $name --on-lost warn -- ./work $name
	done
	code 0 unlock tried --force
	code 0 guard tried --try --mount "$1" -- true
	code 0 unlock timed --force
	code 0 guard timed --timeout 50ms --mount "$1" -- true

	# A request that is cancelled meanwhile leaves no lease.
	code 0 unlock cancelled --force
	if ! timeout 0.4 "$LOKT" lock cancelled 1h --mount "$1"; then
		code 0 guard cancelled --timeout 10s --mount "$1" -- true
	fi

	# A second break meanwhile either finds no holder, or ends the next job.
	"$LOKT" guard twice --mount "$1" -- ./work second 2>second.err &
	guards[second]=$!
	wait_until 5 eval '[ "$(status twice ".waiters | length")" = 1 ]' || fail "the second job does not wait"
	code 0 unlock twice --force
	if "$LOKT" unlock twice --force; then
		wait_until 10 lib_dead "${guards[second]}" || fail "the second job runs without the lock"
	fi
}
