#!/usr/bin/env bash
# suites: checked
# No process of lokt guard shows the command, and a signal to all processes that match a pattern reaches the command once.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

need pgrep
lokt_start
export LOKT_MOUNT=$M

# tree PID: prints the process and its descendants.
tree() {
	local child
	echo "$1"
	for child in $(pgrep -P "$1"); do tree "$child"; done
}

# showing PID PATTERN: prints the processes of that tree which `pgrep -f` finds.
showing() {
	pgrep -f -- "$2" | grep -xF "$(tree "$1")"
}

# `./wipes NAME SECRET` drops its arguments, as curl wipes a password. It first saves the secret in NAME.got.
printf '%s\n' '#!/bin/sh' 'echo "$2" >"$1.got"; exec ./work "$1"' >wipes
chmod +x wipes

guard plain -- ./wipes plain hunter2
guard graced --grace 1m -- ./wipes graced hunter2
guard string -c 'exec ./wipes string hunter2'
guard joined '--command=exec ./wipes joined hunter2'
guard nested -- "$LOKT" guard nested --reenter -- ./wipes nested hunter2
for name in plain graced string joined nested; do
	wait_until 5 grep -q sleep "/proc/$(<$name.pid)/comm" || fail "$name does not drop its arguments"
	same "the argument of $name" hunter2 "$(<$name.got)"
	same "the processes of $name that show the command" "" "$(showing "${guards[$name]}" 'hunter2|wipes')"
done

"$LOKT" guard plain -q -- ./wipes waiter hunter2 2>waiter.err &
guards[waiter]=$!
wait_until 5 eval '[ "$(status plain ".waiters | length")" = 1 ]' || fail "the second guard does not wait"
same "the waiting processes that show the command" "" "$(showing "${guards[waiter]}" 'hunter2|wipes')"
code 2 why plain
told "lokt, running sleep"
kill -KILL "$(<plain.pid)"
works waiter
same "the argument after a wait" hunter2 "$(<waiter.got)"

# ---- as pkill -f does ----

# `./backup.py NAME` writes a line to NAME.got for each signal.
cat >backup.py <<'END'
#!/usr/bin/env python3
import os, signal, sys
heard = {signal.SIGUSR1, signal.SIGWINCH}
signal.pthread_sigmask(signal.SIG_BLOCK, heard)
with open(sys.argv[1] + ".new", "w") as file:
    print(os.getpid(), file=file)
with open(sys.argv[1] + ".got", "w", buffering=1) as got:
    os.rename(sys.argv[1] + ".new", sys.argv[1] + ".pid")
    while True:
        print(signal.sigwait(heard).name, file=got)
END
chmod +x backup.py

# once LOCK PATTERN: a signal to the processes that match reaches the command once. guard passes signals on in their order, so a
# second SIGUSR1 would come before SIGWINCH.
once() {
	local warden pids
	rm -f job.pid job.got
	"$LOKT" guard "$1" -- ./backup.py job 2>job.err &
	guards[job]=$!
	works job
	warden=$(pgrep -P "${guards[job]}" -x lokt-warden)
	wait_until 5 pgrep -P "$warden" -x witness || fail "there is no witness"
	mapfile -t pids < <(showing "${guards[job]}" "$2")
	kill -USR1 "${pids[@]}"
	wait_until 5 grep -q USR1 job.got || fail "the signal for $2 does not reach the command under $1"
	kill -WINCH "${guards[job]}"
	wait_until 5 grep -q WINCH job.got || fail "the command does not get SIGWINCH"
	same "the signals for $2 under $1" "SIGUSR1 SIGWINCH" "$(paste -sd' ' job.got)"
	kill -KILL "$(<job.pid)"
	returns job 137
}
once nightly backup.py
once nightly nightly
once backup backup
once db+old-backup backup
once backup.py-1a2b backup.py
once backup-db backup-db
