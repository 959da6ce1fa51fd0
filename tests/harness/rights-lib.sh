# shellcheck shell=bash
# For tests of who may take a declared name, through the files of the mount $M. Source lib.sh first.
. "$(dirname "${BASH_SOURCE[0]}")/others.sh" || exit 1
others_ready

team=4242
LEASE=open:wr+creat+trunc

# declaration FILE MODE [OWNER]: makes or replaces this file in declared/, with the group $team.
declaration() {
	install -m "$2" -o "${3:-0}" -g $team /dev/null "$M/declared/.new" && mv "$M/declared/.new" "$M/declared/$1" ||
		fail "cannot declare $1"
}

# ask_as WHO VAR STEP…: starts lokt-try in the background. `granted` and `refused` take the process id in VAR.
ask_as() {
	local out=$T/out.$((++lib_count))
	: >"$out"
	start_as "$1" "$TRY" "${@:3}" >"$out"
	printf -v "$2" %s "$started"
	# shellcheck disable=SC2004 # the array is associative
	lib_out[$started]=$out
}

# wait_as WHO VAR FILE: opens a file of locks/ or leases/ in the background, and waits until that stands in the queue.
wait_as() {
	local name=${3##*/}
	ask_as "$1" "$2" "$LEASE:$3"
	wait_until 5 lib_waits "$started" "${name%%[@+]*}" || fail "$3 does not wait: $(said "$started")"
}

# leaves_nothing NAME: the name becomes free, has no cooldown, and has had no run that failed.
leaves_nothing() {
	wait_until 5 state_is "$1" free || fail "$1 stays held: $(<"$M/status/$1.json")"
	same "the cooldown of $1" null "$(status "$1" .cooldown)"
	[[ $(cat "$M/jobs/$1" 2>/dev/null) != *'"result":"failed"'* ]] || fail "$1 has a failed run: $(<"$M/jobs/$1")"
}
