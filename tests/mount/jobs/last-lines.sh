#!/usr/bin/env bash
# suites: checked first
# guard keeps the last lines of a watched run that has failed, and lokt why shows them.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
export LOKT_MOUNT=$M
. "$lib_tree/tests/harness/terminal.sh" || exit 1

lokt_start
kept=$HOME/.cache/lokt

# job NAME SCRIPT [FLAG…]: a watched run.
job() {
	"$LOKT" guard "$1" --try --overdue-after 1h "${@:3}" -- sh -c "$2"
}

# logged NAME SCRIPT [FLAG…]: the same, with its output in NAME.log.
logged() {
	job "$@" >>"$1.log" 2>&1
}

# lines NAME: prints the lines that why shows, with commas between them.
lines() {
	"$LOKT" why "$1" >"$T/said" 2>&1
	sed -nE 's/^ +(output +)?\| //p' "$T/said" | paste -sd,
}

# ---- only a watched failure touches the home folder ----
logged short 'echo earlier'
code 1 guard unwatched -- false
same "the home folder" "" "$(ls -A "$HOME")"

# ---- the lines of this run, and of no other ----
logged short 'echo one; echo two >&2; exit 3'
same "the exit code" 3 $?
same "guard says nothing" "earlier one two" "$(xargs <short.log)"
echo later >>short.log
same "a short run" one,two "$(lines short)"
told "went to $T/short.log"
check "it ends with the advice" grep -q 'lokt jobs --ack short' <(tail -n 1 said)
same "the modes" "700 600" "$(stat -c %a "$kept" "$kept"/* | xargs)"
ln -s m link
same "by another path of the mount" one,two "$(LOKT_MOUNT=$T/link lines short)"
code 0 jobs --ack short
same "after an acknowledgement" one,two "$(lines short)"
logged short 'seq 500; exit 1'
same "a long run" "$(seq -s, 491 500)" "$(lines short)"
logged short 'seq 900000; exit 1'
same "a run with more than 4 MiB" "$(seq -s, 899991 900000)" "$(lines short)"

# ---- a stale file ----
sed -i -E '1s/ [0-9]+ / 1000 /' "$kept"/short@*
same "a run that began before a suspend" "$(seq -s, 899991 900000)" "$(lines short)"
touch -d @2 "$kept"/short@*
same "an earlier log's run with this token" "" "$(lines short)$(ls "$kept")"
logged short 'echo one; exit 1'
logged short true
same "after a success" "" "$(lines short)$(ls "$kept")"

# ---- the lines stay while the job is in trouble ----
by_hand() {
	echo 10m >"$M/leases/short@overdue=1h" && rm "$M/leases/short"
}
logged short 'echo cause; exit 1'
by_hand
same "after a lease by hand, twice" "cause cause" "$(lines short) $(lines short)"
told "output  of a failed run that began at 2"
HOME=$T/none logged short false
same "after another failure" "" "$(lines short)"
logged short true
HOME=$T/none logged short false
by_hand
same "the lines from before a success" "" "$(lines short)$(ls "$kept")"
logged short 'echo secret; exit 1'
code 0 jobs --forget short
same "after --forget" "" "$(ls "$kept")"

# ---- as text ----
logged bar 'printf "\033[31mred\033(B\033[m\n\033]0;title\007a\bb\377\r\n\n1%%\r50%%\r"; exit 1'
same "colours, controls and a progress bar" 'red,a?b?,50%' "$(lines bar)"
logged wide 'for i in $(seq 12); do printf "%05000d\n" 0; done; exit 1'
within "the size of the file" 1000 4096 "$(stat -c %s "$kept"/wide@*)"
logged wide 'printf "%048dthe reason\n" 0; exit 1'
shows 60x40 "$LOKT" why wide
sees '^ {10}\| 0{48}$'
sees '^ {10}\| the reason$'

# ---- a terminal gets more help than a pipe ----
shows 80x24 "$LOKT" why
sees '^bar is in trouble'
sees '^wide is in trouble'
shows 80x24 "$LOKT" top
sees 'jobs in trouble; see: lokt why (bar|wide) '
shows 80x24 "$LOKT" why bakup
sees 'no run is recorded'
refute "a pipe gets those hints" grep -e trouble -e recorded <("$LOKT" why && "$LOKT" why bakup)

for names in skips left+right; do
	logged $names "printf working; for i in \$(seq 11); do '$LOKT' guard $names --try -- true; done"
	same "the skipped starts of $names" working "$(lines "${names#*+}")"
done

# ---- other ways to fail ----
"$LOKT" guard typo --overdue-after 1h -- ./bakup.sh 2>typo.log
same "a mistyped path" "lokt: ./bakup.sh: command not found" "$(lines typo)"
logged agent 'echo left; sleep 600 & exit 1'
same "a failure that leaves a process" left "$(lines agent)"
code 0 declare team --overdue-after 1h
code 1 guard team -- sh -c 'echo declared; exit 1'
same "a declared watch" declared "$(lines team)"

# ---- files that are rotated or deleted ----
logged moved 'echo one; mv moved.log moved.1; echo other >moved.log; echo two; exit 1'
same "a renamed file" one,two "$(lines moved)"
told "$T/moved.1"
seq 100 >cut.log
logged cut ': >cut.log; echo one; exit 1'
same "a file that was cut" "" "$(lines cut)"
told "cut.log, which was cut"
logged still false
same "a silent run" "" "$(lines still)"
told "still.log, which did not grow"
job deleted 'rm deleted.log; echo one >&2; exit 1' 2<>deleted.log
same "a deleted file" one "$(lines deleted)"
told "  output  | one"
job unheard 'rm unheard.log; exit 1' 2<>unheard.log
code 0 why unheard
told "  output  did not reach guard; see the job's own log"

# ---- no file ----
job piped 'echo one; exit 1' 2>&1 | cat >/dev/null
code 0 why piped
told "went to a pipe; >>FILE 2>&1 keeps"
job dropped false 2>/dev/null
code 0 why dropped
told "went to /dev/null; >>FILE 2>&1 keeps"
shows 80x24 "$LOKT" guard typed --overdue-after 1h -- false
sees '^code 1'
code 0 why typed
told "went to a terminal; >>FILE 2>&1 keeps"

# ---- no home folder ----
HOME=$T/none logged homeless 'echo one; exit 3'
same "the exit code and the output without a home" "3 one" "$? $(<homeless.log)"
refute "guard makes a home" test -e none
same "without a home" "" "$(HOME=$T/none lines homeless)"
told "homeless is in trouble"
told "was not kept: your home folder is missing"

# ---- another mount has a file of its own ----
mkdir m2 s2
M=$T/m2 S=$T/s2 lokt_start
LOKT_MOUNT=$T/m2 logged moved 'echo second; exit 1'
same "two mounts" "one,two second" "$(lines moved) $(LOKT_MOUNT=$T/m2 lines moved)"
