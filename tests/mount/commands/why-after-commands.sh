#!/usr/bin/env bash
# suites: checked first
# Checks that the file `why` still explains the user's refusal after a command of lokt that only reads.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

need script
lokt_start
export LOKT_MOUNT=$M
code 0 freeze db 1h
code 0 guard known -- true
echo 1 >"$M/run/secret.pid"
mkdir "$M/run/secret.lock"
chmod 0 "$M/run/secret.pid" "$M/run/secret.lock" # root can still read them

cat >"$T/ask" <<'END'
lokt=$1 changed=$2
# ask CODE ARGUMENT…: the exit code of lokt matches this pattern, and the refusal stays.
ask() {
	local wanted=$1 code
	shift
	(exit) 2>/dev/null 9>"$LOKT_MOUNT/locks/db"
	"$lokt" "$@" >/dev/null
	code=$?
	[[ $code = $wanted ]] || echo "$* exits with $code" >>"$changed"
	why=$(cat "$LOKT_MOUNT/why")
	[[ $why = "locks/db: db is frozen"* ]] || echo "after $*: $why" >>"$changed"
}
# ask_each COMMAND CODE…: asks about each of these names, with one exit code for each.
ask_each() {
	local command=$1 name
	for name in db known unknown run/secret.pid run/secret.lock; do
		shift
		ask "$1" "$command" $name
	done
}
ask_each why 2 0 0 2 2
ask_each status 0 0 0 0 0
ask_each last 3 0 3 64 64
if [ -r "$LOKT_MOUNT/run/secret.pid" ]; then # only then does lokt know that it names a live process
	ask_each wait 0 0 0 1 1
	ask_each exists 3 3 3 1 1
else
	ask_each wait 0 0 0 0 1
	ask_each exists 3 3 3 3 1
fi
ask_each stats 0 0 0 0 0
ask_each jobs 0 0 3 64 64
ask_each audit 0 0 0 0 0
for command in why status jobs stats audit export top "audit --since 1h 30min"; do
	ask 0 $command
done
ask '[01]' doctor # it also judges the machine
"$lokt" guard db --try --overdue-after 1h -- true
[ $? = 2 ] || echo "guard is not refused" >>"$changed"
why=$(cat "$LOKT_MOUNT/why")
[[ $why = locks/db*": db is frozen"* ]] || echo "after a refused guard: $why" >>"$changed"
echo done >>"$changed"
END

bash "$T/ask" "$LOKT" "$T/pipe" 2>/dev/null
script -qec "bash $T/ask $LOKT $T/terminal" /dev/null </dev/null >/dev/null
same "in a pipe and on a terminal" $'done\ndone' "$(cat "$T/pipe" "$T/terminal")"
chmod 700 "$M/run/secret.lock"
