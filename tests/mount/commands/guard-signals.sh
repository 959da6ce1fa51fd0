#!/usr/bin/env bash
# The command of lokt guard gets each signal once, whether it is sent to guard, to its group, or by a terminal.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

need script
lokt_start
export LOKT_MOUNT=$M

# `./count NAME` notes each signal in NAME.got. SIGWINCH ends a line, and is passed on after all lower signals.
cat >count <<'END'
#!/usr/bin/env python3
import os, signal, sys
heard = {signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGUSR1, signal.SIGWINCH}
signal.pthread_sigmask(signal.SIG_BLOCK, heard)
with open(sys.argv[1] + ".got", "w", buffering=1) as got:
    with open(sys.argv[1] + ".new", "w") as file:
        print(os.getpid(), file=file)
    os.rename(sys.argv[1] + ".new", sys.argv[1] + ".pid")
    while True:
        name = signal.sigwait(heard).name
        print(name[3:], end="\n" if name == "SIGWINCH" else " ", file=got, flush=True)
END
chmod +x count

# got NAME SIGNAL: the command gets this signal, and nothing else.
got() {
	wait_until 5 grep -q "$2 \$" "$1.got" || fail "$1 does not get $2"
	kill -WINCH "${guards[$1]}"
	wait_until 5 eval "tail -n 1 $1.got | grep -q WINCH" || fail "$1 does not get WINCH"
	same "the signals of $1" "$2 WINCH" "$(tail -n 1 "$1.got")"
}

in_state() {
	[[ $(<"/proc/$1/stat") = *") $2 "* ]]
}

lib_as=(setsid env --default-signal=INT)
guard member -- ./count member
guard apart -- timeout 100 ./work apart # timeout(1) leaves the process group
lib_as=()
for sig in INT TERM HUP USR1 INT; do
	kill -$sig -- "-${guards[member]}"
	got member $sig
	kill -$sig "${guards[member]}"
	got member $sig
done
kill -TERM -- "-${guards[apart]}"
returns apart 143

# As `pkill lokt` does: all of guard's processes, and not the command.
mapfile -t own < <(pgrep -P "${guards[member]}")
kill -STOP "${guards[member]}"
kill -USR1 "${guards[member]}" "${own[@]}"
kill -CONT "${guards[member]}"
got member USR1

# A signal to guard's children alone does not hide the next one to guard.
env kill -USR1 "${own[@]}"
got member USR1
kill -USR1 "${guards[member]}"
got member USR1

# The group is stopped, and guard alone is continued.
kill -STOP -- "-${guards[member]}"
wait_until 5 in_state "$(<member.pid)" T || fail "the command does not stop"
kill -CONT "${guards[member]}"
kill -USR1 "${guards[member]}"
got member USR1
finish member

# ---- guard leads the session of a terminal, as under `ssh -t` ----

mkfifo keys
SHELL=/bin/sh env --default-signal=INT script -qfc 'echo $$ >leader; exec "$LOKT" guard tty -- ./count tty' /dev/null <>keys >tty.err &
terminal=$!
works tty
guards[tty]=$(<leader)
printf '\003' >keys
got tty INT
printf '\032\003' >keys # nothing could continue this group, so Ctrl-Z must not stop it for good
got tty INT
die KILL $terminal
got tty HUP
finish tty
