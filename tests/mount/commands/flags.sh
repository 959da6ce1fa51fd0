#!/usr/bin/env bash
# suites: checked
# The command line as such: where flags may stand, help, what is said to mistakes, how the mount is
# found, and that nothing a user wrote steers a terminal.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start
unset LOKT_MOUNT LOKT_OWNER LOKT_AGENT_ID

# ---- flags stand anywhere: before and behind the command and the name ----
for args in "--mount $M --json status x" "--json --mount=$M status x" "status --mount $M x --json" \
	"--json status x --mount $M" "--mount $M status --json x" "status x --json --mount=$M"; do
	# shellcheck disable=SC2086
	code 0 $args
	same "lokt $args" x "$(jq -r .name "$T/said")"
done
code 0 --mount "$M" audit verify
code 0 --json --mount "$M" audit verify
code 0 audit --json verify --mount "$M"
code 0 --mount "$M" demo mosaic --help
told "usage: lokt demo mosaic"
code 7 --mount "$M" --ttl 30s guard x -- sh -c 'exit 7'
code 7 guard --mount "$M" x --ttl=30s -- sh -c 'exit 7' --mount /nowhere
code 64 guard x --mount "$M" --ttl -- true
told "--ttl needs a value"

# Commands that came after the first release are still names and values where they were.
code 0 --mount "$M" --json status list
same "a lock named list" list "$(jq -r .name "$T/said")"
code 0 --mount "$M" --owner run guard x -- true
code 0 --mount "$M" run x -- true
code 0 --json --mount "$M" ls x
same "lokt ls" x "$(jq -r .name "$T/said")"

# A value that is the name of a command is not guessed at.
code 64 --owner guard guard x -- true
told "'guard' may be the command or the value of --owner"
code 0 --mount "$M" --owner=guard guard x -- true

# ---- help ----
export LOKT_MOUNT=$M
code 0 --help
commands=$(sed -n 's/^  \([a-z]\{2,\}\) .*/\1/p' "$T/said")
for command in guard lock unlock renew status exists why freeze unfreeze audit demo version; do
	grep -qx "$command" <<<"$commands" || fail "$command is not in lokt --help"
done
declare -A same=([run]=guard [list]=status [ls]=status)
for command in $commands "${!same[@]}"; do
	for how in "$command --help" "$command -h" "-h $command" "help $command"; do
		# shellcheck disable=SC2086
		code 0 $how
		told "usage: lokt ${same[$command]:-$command}"
	done
done
for how in "" "--json" "-x" "--mount $M" "help nothing"; do
	# shellcheck disable=SC2086
	code 64 $how
done
code 64 deploy
told "there is no command 'deploy' (see lokt --help); to run something under a lock of that name: lokt guard deploy -- COMMAND"
for word in statsu:status gaurd:guard unlok:unlock stat:status lits:list; do
	code 64 "${word%:*}" x
	told "there is no command '${word%:*}'; the nearest is ${word#*:} (see lokt --help)"
done
code 64 status x --josn
told "there is no flag '--josn'; the nearest is --json"
code 64 deploy status
told "the command comes first: lokt status deploy"
code 64 status x --nothing
told "there is no flag '--nothing' (see lokt status --help)"
code 64 status -j x

# ---- only whole names ----
for case in 'guard x --max 1 -- true:--max-time' 'guard --slot=1 x -- true:--slots' 'guard x --ov 1h true:--overdue-after' \
	'guard x --re -- true:--reason or --retry or --reenter' 'lock x --own me:--owner' '--js status:--json' \
	'audit --fol:--follow' 'version --he:--help' 'demo mosaic --gri 4x4:--grid'; do
	# shellcheck disable=SC2086
	code 64 ${case%:*}
	told "flags cannot be abbreviated; instead of '--"
	told "', write ${case#*:} (see"
done
code 64 status --=x
code 0 guard x --nonblocking --reason --max -- true --max
for words in 'guard whole --overdue 1h -- true' 'lock whole --overdue=1h' 'declare whole --overdue 1h'; do
	# shellcheck disable=SC2086
	code 0 $words
done
for case in --vers:--version --opt:--options '--stat /none:--state'; do
	# shellcheck disable=SC2086
	"$LOKTFS" ${case%:*} "$T/none" >"$T/said" 2>&1
	same "loktfs ${case%:*}" 64 $?
	told "', write ${case#*:}"
done

# ---- values ----
for ttl in 31d 5w -1 '' 5parsecs 31536000 1m1h 1h30; do
	code 64 freeze x --ttl "$ttl"
	told "takes a duration"
done
code 64 freeze x 31d
told "up to 30 days"
code 0 freeze x --ttl "30 days"
told "x is frozen for 30 d"
code 0 unfreeze x
code 64 guard x true
told "put -- before the command: lokt guard x -- true"
for name in a/b .a "a b" 'a@ttl=1s' "$(printf 'a%.0s' {1..129})" ä ''; do
	for command in status exists why lock unlock freeze unfreeze "audit --name"; do
		# shellcheck disable=SC2086
		code 64 $command "$name"
		told "is not a name"
	done
	code 64 guard "$name" -- true
	told "is not a name"
done
long=$(printf 'a%.0s' {1..129})
code 64 status "$long"
told "it has 129 characters, and a name has at most 128"
code 64 guard "$long" -- true
told "it has 129 characters, and a name has at most 128"
code 64 status -- -a
told "is not a name"
code 64 status a+b
told "this takes one name"
code 64 guard a+b+a -- true
told "the same name twice"
code 1 guard "$(printf 'a%.0s' {1..127})+$(printf 'b%.0s' {1..128})" -- true
told "too long"

# ---- what cannot be printed ----
for command in status "status x" "status --json" "exists x --json" "why x" audit "audit verify"; do
	# shellcheck disable=SC2086
	"$LOKT" $command 2>"$T/said" >/dev/full
	same "lokt $command on a full disk" 1 $?
	same "its message" "lokt: standard output: No space left on device" "$(<"$T/said")"
done
same "the messages of export" 1 "$("$LOKT" export 2>&1 >/dev/full | grep -c 'No space')"
# These keep their exit code.
for command in "lock full 1h --json" "unlock full --json" prime top "doctor --json" --help; do
	# shellcheck disable=SC2086
	"$LOKT" $command 2>"$T/said" >/dev/full
	same "lokt $command on a full disk" 0 $?
	told "standard output: No space left on device"
done
same "a message after the reader has left" "" "$(python3 -c 'import os, subprocess, sys
read, write = os.pipe()
os.close(read)
subprocess.run(sys.argv[1:], stdout=write, restore_signals=False)' "$LOKT" prime 2>&1)"

# ---- finding the mount ----
code 1 status --mount "$T"
told "$T is not a lokt mount; "
told "lokt mount $T"
code 1 status --mount "$T/nothing"
LOKT_MOUNT=$T code 0 status --mount "$M/"
LOKT_MOUNT=$T code 1 status
for dir in locks leases/ freezes status; do # a directory of the mount is as good
	LOKT_MOUNT=$M/$dir code 3 exists x
	code 3 exists x --mount "$M/$dir"
done
ln -s "$M/locks" "$T/link"
code 3 exists x --mount "$T/link"
(cd "$L" && "$LOKT" --mount . status >"$T/said") || fail "not by the directory that it is in"
(cd "$T" && "$LOKT" --mount m status >"$T/said") || fail "not by a relative path"
if [ "$(id -u)" = 0 ] && command -v setpriv >/dev/null; then
	install -m 755 "$LOKT" "$T/lokt" # the build may be where another user cannot go
	other() {
		setpriv --reuid=65534 --regid=65534 --clear-groups "$T/lokt" "$@" >"$T/said" 2>&1
	}
	if other --version; then
		other status
		same "not open to others" 1 $?
		told "permission denied: $M was mounted without -o allow_other"
	fi
fi

# ---- the daemon is gone ----
hold holder x
lokt_slay
for command in status "status x" "exists x" "wait x" "why x" "lock x" "unlock x" "freeze x" "unfreeze x" \
	audit "audit verify" "guard x -- true"; do
	# shellcheck disable=SC2086
	code 1 $command
	told "the daemon of the mount at $M is gone; restart it with: "
	told "lokt mount $M"
	# shellcheck disable=SC2086
	LOKT_MOUNT=$L code 1 $command
	told "the daemon of the mount at $M is gone"
done
die KILL "$holder"
check "cleared" fusermount3 -uz "$M"

# ---- what others wrote is shown, not obeyed ----
# A directory with the files of a mount stands in for one that others could fill with anything.
mkdir -p "$T/fake/status" "$T/fake/locks"
export LOKT_MOUNT=$T/fake
evil='\u001b[2J\u0007\u009b1mada\u007f\n'
freeze='{"name":"@all","owner":"'$evil'","remaining_ms":5000,"reason":"'$evil'"}'
holder='{"owner":"'$evil'","uid":0,"pid":1,"host":"'$evil'","kind":"'$evil'","mode":"'$evil'",
	"token":1,"acquired_ts":"'$evil'","expires_at":"'$evil'","names":["'$evil'","b"],"age_ms":1}'
one='"name":"'$evil'","state":"'$evil'","holder":'$holder',"holders":['$holder'],
	"waiters":['$holder'],"freeze":'$freeze
echo "{$one}" >"$T/fake/status/x.json"
echo '{"locks":[{'"$one"'}],"freezes":['"$freeze"']}' >"$T/fake/status.json"
echo '{"ts":"'"$evil"'","event":"deny","name":"x","owner":"'"$evil"'","reason":"'"$evil"'",
	"detail":"'"$evil"'","cycle":[{"pid":1,"name":"'"$evil"'"}]}' | tr -d '\n\t' \
	>"$T/fake/audit.jsonl"
echo >>"$T/fake/audit.jsonl"
control=$'[\001-\010\013-\037\177]|\302[\200-\237]' # all but tab and newline
for command in status "status x" "why x" audit "lock x" "unlock x" "unlock x --force" \
	"guard x --try -- true" "audit verify"; do
	# shellcheck disable=SC2086
	"$LOKT" $command >"$T/said" 2>&1
	grep -qE "$control" "$T/said" && fail "lokt $command: $(cat -v "$T/said")"
	[ -s "$T/said" ] || fail "lokt $command says nothing"
done
check "it was there to be shown" grep -q 'ada' <("$LOKT" why x)
for arg in $'\033[2J' $'\033]0;x\a' $'a\nb' $'\302\233m' $'\377'; do
	for command in status guard freeze "status --mount" "status --frob" "freeze x --ttl" audit \
		"lock x --owner" "audit --since" ""; do
		# shellcheck disable=SC2086
		"$LOKT" $command "$arg" >"$T/said" 2>&1
		grep -qE "$control" "$T/said" && fail "lokt $command: $(cat -v "$T/said")"
		same "lokt $command: one line" 1 "$(wc -l <"$T/said")"
	done
done
exit 0
