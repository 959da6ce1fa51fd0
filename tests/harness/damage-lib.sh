# shellcheck shell=bash
# For tests that damage the log of a single host: sourced after lib.sh.

# attributes_work: the file system of the test has extended attributes.
attributes_work() {
	python3 -c 'import os, sys; os.setxattr(sys.argv[1], "user.probe", b"")' "$T" 2>/dev/null
}

# attributes_need: skips the test unless attributes_work.
attributes_need() {
	attributes_work || skip "no extended attributes in $T"
}

# safe_note_drop: removes the note of the last synced line, so that no damage is refused.
safe_note_drop() {
	rm -f "$S/safe"
	python3 -c 'import os, sys
if "user.lokt.safe" in os.listxattr(sys.argv[1]):
    os.removexattr(sys.argv[1], "user.lokt.safe")' "$S/end" 2>/dev/null
}

# flip FILE OFFSET: flips one bit.
flip() {
	local byte
	byte=$(od -An -tu1 -j "$2" -N 1 "$1")
	# shellcheck disable=SC2059
	printf "\\x$(printf %x $((byte ^ 1)))" | dd of="$1" bs=1 seek="$2" conv=notrunc status=none
}

# Each attempt to mount signs the file "lock", and replaces the supervisor's socket.
lib_state_sum() {
	find "$S" -mindepth 1 ! -name lock ! -type s -printf '%p %y %s %C@\n' -type f -exec cksum {} + | sort
}

# log_refused WHAT WORDS [OPTIONS]: loktfs does not start, says these words in $T/refusal, and changes nothing.
log_refused() {
	local before
	before=$(lib_state_sum)
	if "$LOKTFS" -o "state=$S${3:+,$3}" "$M" </dev/null >"$T/refusal" 2>&1; then
		lokt_started
		fail "$1: the daemon starts: $(<"$T/refusal")"
	fi
	[[ $(tail -n 1 "$T/refusal") = *"the log in $S $2"* ]] || fail "$1: the refusal is: $(<"$T/refusal")"
	! mounted || fail "$1: something is mounted"
	same "$1: the state after the refusal" "$before" "$(lib_state_sum)"
}

# log_give_up WHAT: loktfs refuses the log. Runs the command in its message, so that the next start gives up the lost lines.
log_give_up() {
	log_refused "$1" ""
	check "$1: the way out" sh -c "$(sed -n 's/.* and mount again: //p' "$T/refusal")"
}
