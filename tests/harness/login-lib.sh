# shellcheck shell=bash
# Users who log in to a booted guest. Source it after guest-lib.sh. The guest needs libpam-systemd.

# session USER SCRIPT: logs in, runs the script until a command fails, and logs out. Its output is in $T/USER.said.
session() {
	inside systemd-run -q --wait --pipe --collect --expand-environment=no -p PAMName=login -p "User=$1" -p "WorkingDirectory=~" \
		bash -lec "$2" </dev/null 2>&1 | cat >"$T/$1.said"
	return "${PIPESTATUS[0]}"
}

# as USER SCRIPT: the session succeeds.
as() {
	session "$@" || fail "$1 ran: $2
    exit code $?: $(<"$T/$1.said")"
}

# heard USER PATTERN: the last session's output matches.
heard() {
	grep -qE -- "$2" "$T/$1.said" || fail "$1 does not read '$2' but: $(<"$T/$1.said")"
}

# await DESCRIPTION COMMAND…: waits until the command succeeds, without keeping the guest busy.
await() {
	local command=("${@:2}")
	wait_until 6 eval '"${command[@]}" || ! sleep 0.2' || fail "waited in vain for $1"
}

# without_login USER COMMAND…: a login would start the user's systemd, and with it the mount and the jobs.
without_login() {
	inside setpriv --reuid "$1" --regid "$1" --clear-groups "${@:2}"
}
