# shellcheck shell=bash
# Interrupts a `lokt mount` in a guest while it waits for a unit. Source it after guest-lib.sh.

# command_begin SCRIPT: starts it as a terminal would, and waits until it restarts a unit. Its process group is $group, and its
# output goes to the file `said`.
command_begin() {
	rm -f "$G/group"
	inside setsid -w env --default-signal bash -c "echo \$\$ >/group; $1" >said 2>&1 &
	command=$!
	wait_until 20 test -s "$G/group" || fail "the command does not begin: $(<said)"
	group=$(<"$G/group")
	wait_until 20 inside pgrep -g "$group" -f '^systemctl .* restart ' || fail "no unit starts: $(<said)"
}

# command_signal SIGNAL: sends it to that process group.
command_signal() {
	inside bash -c "kill -$1 -- -$group"
}

# command_await: waits until lokt has ended, and returns the script's exit code.
command_await() {
	wait_until 20 eval '! inside pgrep -g "$group" -x lokt' || fail "the command continues: $(<said)"
	wait "$command"
}
