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
ask() {
	(exit) 2>/dev/null 9>"$LOKT_MOUNT/locks/db"
	"$lokt" "$@" >/dev/null
	why=$(cat "$LOKT_MOUNT/why")
	[[ $why = "locks/db: db is frozen"* ]] || echo "after $*: $why" >>"$changed"
}
for command in why status last wait exists stats jobs audit; do
	for name in db known unknown run/secret.pid run/secret.lock; do
		ask $command $name
	done
done
for command in why status jobs stats audit doctor export "top --once" "audit --since 1h 30min"; do
	ask $command
done
"$lokt" guard db --try --overdue-after 1h -- true
why=$(cat "$LOKT_MOUNT/why")
[[ $why = locks/db*": db is frozen"* ]] || echo "after a refused guard: $why" >>"$changed"
echo done >>"$changed"
END

bash "$T/ask" "$LOKT" "$T/pipe" 2>/dev/null
script -qec "bash $T/ask $LOKT $T/terminal" /dev/null </dev/null >/dev/null
same "in a pipe and on a terminal" $'done\ndone' "$(cat "$T/pipe" "$T/terminal")"
chmod 700 "$M/run/secret.lock"
