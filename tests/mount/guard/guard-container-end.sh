#!/usr/bin/env bash
# suites: checked first
# Checks that when its command has ended, guard kills the job's remaining processes only if guard's own exit is sure to
# end the container that they run in.
# shellcheck disable=SC2016 # the inner shells expand them
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need pgrep
unshare -pf --mount-proc true 2>/dev/null || skip "cannot make a pid namespace"
lokt_start
export LOKT_MOUNT=$M
cp "$(command -v bash)" tini
cp tini docker-init
mkfifo served

box() {
	unshare -pf --mount-proc --kill-child "$@"
}

# The innermost init looks for the job's child after guard has returned. That child may not have its name yet.
inner=(./tini -c '"$LOKT" guard x -- sh -c "sleep 100 &" && ! pgrep -x "sleep|sh"; exit')
check "guard ends its job under two inits" box ./docker-init -c '"$@"; exit' - "${inner[@]}"
check "also with the outer /proc" unshare -pf --kill-child ./docker-init -c '"$@"; exit' - ./tini -c \
	'"$LOKT" guard x -- sh -c "sleep 100 &" && "$LOKT" guard x -qn -- true; exit'
refute "guard ends its job below a script" box bash -c '"$@"; exit' - "${inner[@]}"
refute "guard ends its job beside a child of the outer init" box ./docker-init -c 'tail -f /dev/null & "$@"; exit' - "${inner[@]}"

# An entrypoint starts guard in the background, and becomes the init of a server.
cat >server <<'END'
echo >served
while pgrep -x lokt >/dev/null; do sleep 0.02; done
pgrep -xf 'sleep 100'
END
check "the job's child outlives guard beside a server" box bash -c \
	'"$LOKT" guard x -- sh -c "read -r line <served; sleep 100 &" & exec ./tini -c "sh server; exit"'
