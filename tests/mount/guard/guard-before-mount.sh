#!/usr/bin/env bash
# suites: checked
# A guard or lock that starts while the mount is down waits for it, if it has a timeout.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

export LOKT_MOUNT=$M

# early NAME ARGUMENT…: starts a lokt that waits for the mount.
early() {
	"$LOKT" "${@:2}" >/dev/null 2>"$1.err" &
	guards[$1]=$!
	wait_until 5 grep -q "waiting up to a minute" "$1.err" || fail "$1 does not wait: $(<"$1.err")"
}

# at_once ARGUMENT…: lokt fails without a wait.
at_once() {
	code 1 "$@"
	refute "lokt $* has waited" grep waiting "$T/said"
}

for end in true lokt_stop lokt_slay; do
	$end
	at_once guard x -- true
	at_once guard x --try -- true
	at_once guard x -w 0 -- true
	at_once guard x -w 1h --latest -- true
	at_once lock x 1h
	at_once lock x 1h --wait
	code 1 guard x -w 0.2 -q -E 0 -- true
	told "$M"
	early job guard x -w 1h -- touch ran
	early lease lock y 1h --timeout 1h
	! mounted || fusermount3 -uz "$M"
	lokt_start
	returns job 0
	returns lease 0
	check "the job ran" rm ran
	code 0 unlock y
done

# The link to a user's mount dangles after a reboot. The lock's own refusal keeps its exit code.
code 0 lock x 1h --owner other
ln -s "$T/runtime" link
early linked guard y -w 1h --mount link/m -- touch ran
early refused guard x -w 5 -E 7 --mount link/m -- false
ln -s "$T" runtime
returns linked 0
returns refused 7
check "the job ran" rm ran
