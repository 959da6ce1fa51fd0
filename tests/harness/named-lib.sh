# shellcheck shell=bash
# For tests of pools with named slots, through the files of the mount $M. Source lib.sh first.

# named_pool NAME SLOT…: declares a pool with these slots, which everybody may take.
named_pool() {
	(umask 0 && : >"$M/declared/$1@slots=named") || fail "cannot declare $1"
	named_add "$@"
}

# named_add POOL SLOT…: declares further slots.
named_add() {
	local slot
	for slot in "${@:2}"; do
		(umask 0 && : >"$M/declared/$1.$slot") || fail "cannot declare $1.$slot"
	done
}

# slots_of PID POOL: prints the slots of the pool that this process was granted, joined by commas.
slots_of() {
	status "$2" '[.holders[] | select(.pid == $pid) | .slot_names[$pool][]] | join(",")' --argjson pid "$1" --arg pool "$2"
}

# gets PID POOL SLOTS: a process of take is granted these slots.
gets() {
	granted "$1"
	same "the slots of $2" "$3" "$(slots_of "$1" "$2")"
}
