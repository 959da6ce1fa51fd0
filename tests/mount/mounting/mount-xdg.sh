#!/usr/bin/env bash
# suites: checked
# A user's shell sets XDG_STATE_HOME, and cron does not. Both return to the state directory that served last, also after a reboot
# has emptied the tmpfs with the mount point.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1

shell() {
	at_home "$1" env XDG_STATE_HOME="$T/home/.state" lokt "${@:2}"
}

cron() {
	at_home "$1" lokt "${@:2}"
}

# leaves WHO LEASE [OPTION…]: mounts, takes the lease, and stops. The mount point then loses its notes.
leaves() {
	$1 0 mount "${@:3}"
	$1 0 lock "$2" 1h
	$1 0 unmount
	rm /run/own/lokt/* && rmdir /run/own/lokt
}

# finds WHO LEASE: a plain mount has the lease, without a warning.
finds() {
	$1 0 mount
	refute "$1 is warned: $(<"$T/said")" grep -q 'was served' "$T/said"
	$1 0 exists "$2"
	$1 0 unmount
	rm /run/own/lokt/* && rmdir /run/own/lokt
}

install -d -o "$(stat -c %u "$T/home")" "$T/home/.local" /run/own
ln -s /run/own "$T/home/.local/mnt"

leaves shell zeroth -o "state=$T/home/zeroth"
mv "$T/home/zeroth" "$T/home/absent"
cron 1 mount
told "$T/home/zeroth is missing or empty"
rm -r "$T/home/.state" "$T/home/.local/state"

leaves shell first
finds cron first
leaves cron second -o "state=$T/home/second"
finds shell second
leaves shell third -o "state=$T/home/third"
finds cron third
