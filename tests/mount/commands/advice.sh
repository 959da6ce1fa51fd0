#!/usr/bin/env bash
# suites: checked
# Each suggested command works as it is printed: with a blank in the path, and for a mount that only --mount names.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need flock
PATH=$LOKT_BUILD:$PATH
export LOKT_MOUNT=$T/other
M="$T/it's a mount" L=$M/locks
mkdir "$M"
lokt_start

# follow CODE [PATTERN]: the command at the end of what lokt said exits with this code. COMMAND stands for true.
follow() {
	local line rc
	line=$(grep -m 1 -e "${2-: }" "$T/said") || fail "no such advice in: $(<"$T/said")"
	line=${line##*: } line=${line#*— } line=${line#*run } line=${line//COMMAND/true}
	bash -c "$line" </dev/null >"$T/out" 2>&1
	rc=$?
	same "$line, which says: $(<"$T/out")" "$1" $rc
}

# option PATTERN CODE: the same for one of the commands that lokt why lists.
option() {
	code 2 why "$name" --mount "$M" --json
	jq -r '": " + .advice[]' "$T/said" >"$T/advice" && mv "$T/advice" "$T/said"
	follow "$2" "$1"
}

# ---- lokt why ----
name=x
code 0 lock x 1h --mount "$M"
option 'unlock x$' 0
hold holder x@slots=2
option 'slots 2 -- ' 0
option 'unlock x --force' 0
check "the break has reached this mount" state_is x free
die KILL "$holder"
code 0 freeze x 1h --mount "$M"
option unfreeze 0
name='run/a b.lock'
exec 8>"$M/$name" && flock 8
option 'unlock.*--force' 0
exec 8>&-
sh -c 'echo $$ >"$0"' "$M/run/a b.pid"
touch -d '1 hour ago' "$M/run/a b.pid"
name='run/a b.pid'
option 'rm ' 0
refute "the stale file is left" test -e "$M/$name"

# ---- refusals ----
code 3 renew y --mount "$M"
follow 0
code 2 lock y --mount "$M"
follow 0
code 0 freeze @all 1h --mount "$M"
"$LOKT" doctor --mount "$M" >"$T/said"
follow 0 'unfreeze @all'
code 64 guard "$M/run/a b.lock" -- true
follow 0
exec 8>"$M/run/a b.lock" && flock 8
code 64 unlock "$M/run/a b.lock"
follow 0
exec 8>&-

# ---- what people type ----
export LOKT_MOUNT=$M
for guess in 'acquire z' 'extend z' 'history z' log 'release z' 'await z' 'take z' 'info z' 'break z' 'take feature/login' 'release feature/login' 'exec z -- true' "init $T/m" "umount $T/m" verify; do
	# shellcheck disable=SC2086 # words
	code 64 $guess
	follow 0
done
for line in 'lock z -- ls -d /' 'lock -w 5 z -- ls -d /' 'lock z 5m --json -c "ls -d /"' 'guard z ls -d -- /' 'guard z ls -d /' 'guard -w 5 z -q ls -d /'; do
	eval "code 64 $line"
	follow 0
	same "the output of the line for: $line" / "$(<"$T/out")"
done
for text in feature/login "it's"; do
	code 64 lock "$text"
	said=$(<"$T/said")
	check "the name for $text" bash -c "lokt guard ${said##*write: } -- true"
done
code 0 lock -n -q -- z
same "a quiet lock" "" "$(<"$T/said")"
code 2 lock z -q -w 10ms --owner other
same "a quiet refusal" "" "$(<"$T/said")"
code 0 audit z
refute "the events of other names" grep -w y "$T/said"
"$LOKT" audit z -f --since 1h >"$T/followed" &
wait_until 5 grep -q acquire "$T/followed" || fail "audit -f prints nothing"
refute "audit -f ends" gone $!
die TERM $!

# ---- a dead mount, and one that is there ----
lokt_slay
code 1 status
follow 0 'restart it' # in a container, a line about mount propagation comes first
lokt_started
code 0 exists z
"$LOKTFS" -o "state=$S" "$M" >"$T/said" 2>&1
follow 0
"$LOKT" doctor 2>&1 | tail -n 1 >"$T/said"
follow 0
lokt_started
code 0 exists z
