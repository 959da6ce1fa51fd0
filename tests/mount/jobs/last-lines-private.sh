#!/usr/bin/env bash
# suites: checked first
# The last output lines of a failed run, and the name of their file, appear only in the text output of lokt why, and only
# for the job's user.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

lokt_start "$(for_others)"
export LOKT_MOUNT=$M
printf 'echo swordfish; exit 3\n' >job.sh

# tells_nothing FILE…
tells_nothing() {
	refute "the lines or the file's name" grep -E 'swordfish|acme' "$@"
}

"$LOKT" guard own --overdue-after 1h -- sh job.sh >acme.log 2>&1
code 0 why own
told "| swordfish"
told acme.log
code 0 lock own 1h --owner other
for view in 'why own --json' 'guard own --try -- true' jobs 'jobs --json' 'jobs --trouble' 'jobs --html' top status \
	'status --json' 'last own' 'last own --json' 'stats own' audit export; do
	# shellcheck disable=SC2086 # words
	"$LOKT" $view >said 2>&1
	check "lokt $view prints something" test -s said
	tells_nothing said
done
tells_nothing "$M"/{audit.jsonl,jobs.json,jobs/own,status.json,metrics}
tells_nothing -r -D skip "$S"

is_root || exit 0
others_ready
cp "$LOKT" bin
for who in $ada $bob; do
	install -d -o "$who" "home$who"
done

# by WHO ARGUMENT…: lokt as this user.
by() {
	HOME=$T/home$1 as "$1" bin/lokt "${@:2}"
}

# ---- another user, also root, gets the command ----
code 0 declare team --overdue-after 1h --everyone
install -m 600 -o "$ada" /dev/null acme-ada.log
by "$ada" guard billing --overdue-after 1h -- sh job.sh >>acme-ada.log 2>&1
by "$ada" guard team -- sh job.sh >>acme-ada.log 2>&1
for name in billing team; do
	LOKT=by code 0 "$ada" why $name
	told "| swordfish"
	LOKT=by code 0 "$bob" why $name
	tells_nothing said
	told "sudo -u '#$ada' $T/bin/lokt --mount $M why $name"
	HOME=$T/home$ada code 0 why $name
	tells_nothing said
done
refute "another user reads the kept files" as "$bob" ls "home$ada/.cache/lokt"

# ---- root does not write into a user's home ----
HOME=$T/home$bob code 1 guard sudo --overdue-after 1h -- false
same "the user's home" "" "$(ls -A "home$bob")"

# ---- a file that is closed to the job's user ----
install -m 600 /dev/null closed.log
by "$ada" guard lent --overdue-after 1h -- sh job.sh >>closed.log 2>&1
LOKT=by code 0 "$ada" why lent
told "closed.log, which the job's user cannot read"
tells_nothing said
