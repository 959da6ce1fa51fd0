#!/usr/bin/env bash
# suites: checked
# Ctrl-C and a hangup take a watched job's success back. A SIGHUP from kill does not, and nor does a hangup under nohup.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1
. "$lib_tree/tests/harness/terminal.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M

# `./calm NAME` notes SIGHUP, SIGINT and SIGUSR1 in NAME.got, and exits with 0 once NAME.go exists.
cat >calm <<'END'
#!/bin/bash
trap ': >"$1.got"' HUP INT USR1
echo $$ >"$1.new" && mv "$1.new" "$1.pid"
until [ -e "$1.go" ]; do sleep 0.05 & wait; done
exit 0
END
chmod +x calm

# typed NAME WORDS: a person types `lokt guard NAME WORDS` into a shell in a new terminal. The variables `before` and `wrapper` may
# have an earlier line, and a command that runs guard.
typed() {
	tm kill-session -t show 2>/dev/null
	tm new-session -d -s show -c "$T" env --default-signal bash --norc || fail "no terminal"
	press "${before-}" Enter "LOKT_MOUNT=$M ${wrapper-} $LOKT guard $1 $2" Enter
	works "$1"
}

# finishes NAME OUTCOME: the job has had its signal, and its exit code 0 is recorded as this outcome.
finishes() {
	wait_until 5 test -e "$1.got" || fail "$1 gets no signal"
	: >"$1.go"
	outcome_is "$1" "$2"
}

typed interrupted "--overdue-after 1h -- ./calm interrupted"
press C-c
finishes interrupted "[null,2]"
code 2 jobs --trouble interrupted

typed unwatched "-- ./calm unwatched"
press C-c
finishes unwatched "[0,null]"

typed closed "--overdue-after 1h -- ./calm closed"
tm kill-session -t show
finishes closed "[null,1]"

# The trap begins by ignoring further signals. The job has run for a while by then.
sed "s/^trap '/&trap \"\" HUP; /; s/^echo/sleep 1; &/" calm >wary && chmod +x wary
typed wary "--overdue-after 1h -- ./wary wary"
tm kill-session -t show
finishes wary "[null,1]"

# A second shell passes the hangup on, to a script in the background.
# shellcheck disable=SC2016 # for that script
printf '%s\n' '#!/bin/sh' '"$@"' 'exit $?' >wrap && chmod +x wrap
before="bash --norc" wrapper=./wrap typed nested "--overdue-after 1h -- ./calm nested & wait"
tm kill-session -t show
finishes nested "[null,1]"

wrapper="$LOKT guard outer --" typed inner "--overdue-after 1h -- ./calm inner"
tm kill-session -t show
finishes inner "[null,1]"

typed reloaded "--overdue-after 1h -- ./calm reloaded &"
press 'kill -HUP $!' Enter
finishes reloaded "[0,null]"

# The command comes to ignore SIGHUP only after a while.
sed 's/^echo/sleep 1; &/' calm >late && chmod +x late
typed immune "--overdue-after 1h -- sh -c 'sleep 0.5; exec nohup ./late immune'"
pid=$(status immune .holder.pid)
shell=$(ps -o sid= -p "$pid" | tr -d ' ')
tm kill-session -t show
wait_until 5 lib_dead "$shell" || fail "the shell survives its terminal"
# Guard passes its signals on in order, so the hangup is dealt with once this one has arrived.
kill -USR1 "$pid"
finishes immune "[0,null]"
