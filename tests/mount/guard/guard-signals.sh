#!/usr/bin/env bash
# suites: checked
# The command of lokt guard gets each signal once, whether it is sent to guard, to its group, to each process, or by a terminal.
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

# tree PID: prints the process and its descendants, parents first.
tree() {
	local child
	echo "$1"
	for child in $(pgrep -P "$1"); do tree "$child"; done
}
mapfile -t all < <(tree "${guards[member]}")
mapfile -t own < <(pgrep -P "${guards[member]}")

# A runner signals each process, in either order.
kill -TERM "${all[@]}"
got member TERM
# shellcheck disable=SC2046 # pids
kill -TERM $(printf '%s\n' "${all[@]}" | tac)
got member TERM

# As pkill, `pkill -f` and pidof do: the processes whose name, command line or program says lokt.
for says in 'cat /proc/$pid/comm' 'tr "\0" " " </proc/$pid/cmdline' 'readlink /proc/$pid/exe'; do
	named=()
	for pid in "${all[@]}"; do
		[[ ! $(eval "$says") =~ (^|/)lokt(-warden)?( |$) ]] || named+=("$pid")
	done
	kill -USR1 "${named[@]}"
	got member USR1
done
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

# A command that does not stop for SIGTSTP is stopped all the same.
# ---- the witness does not stand in for the command ----

lib_as=(setsid)
guard newest -- ./count newest
lib_as=()
same "the newest process with the command's line" "$(<newest.pid)" "$(pgrep -n -P "$(pgrep -P "${guards[newest]}")" -f 'count newest')"
warden=$(pgrep -P "${guards[newest]}")
wait_until 5 pgrep -P "$warden" -x witness || fail "there is no witness"
kill -USR1 "$(pgrep -P "$warden" -x witness)"
sleep 2 # the signal grows old
kill -USR1 "${guards[newest]}"
got newest USR1

# A stopped guard reports its group's signal late, and that is still the same signal.
kill -STOP "${guards[newest]}"
wait_until 5 in_state "${guards[newest]}" T || fail "guard does not stop"
kill -TERM -- "-${guards[newest]}"
sleep 1
kill -CONT "${guards[newest]}"
got newest TERM

guard stubborn -- sh -c 'trap "" TSTP; exec ./work stubborn'
kill -TSTP "${guards[stubborn]}"
wait_until 5 in_state "$(<stubborn.pid)" T || fail "the command does not stop"
kill -CONT "${guards[stubborn]}"
finish stubborn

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
