#!/usr/bin/env bash
# suites: once extra
# Users in five roles ask lokt for advice about held, frozen and declared names, and run every suggested command. Each
# command must do what lokt says it does, and must end no other hold, wait, freeze, cooldown, watch or alert.
# shellcheck disable=SC2086 # users are numbers
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/rights-lib.sh" || exit 1
cp "$LOKT" "$T/bin/lokt"
export LOKT_MOUNT=$M PATH=$T/bin:$PATH

admins=4243 first=61005 second=61006 # two colleagues, who are in the team
declare -A people=([admin]=$dave:$dave:$admins [owner]=$ada [member]=$bob:$bob:$team [guest]=$carol [stranger]=$carol)

# picture: prints a line for each thing that a user has on the mount: its kind, its name and its user. It leaves
# out the alerts of retired jobs, which return a second after an acknowledgement.
picture() {
	jq -rn 'input as $status | input as $jobs |
		($status.locks[] | .name as $name |
			(.holders[] | "hold \($name) \(.uid)"), (.waiters[] | "wait \($name) \(.uid)"),
			(.cooldown // empty | "cooldown \($name) \(.uid)")),
		($status.all_freezes[] | "freeze \(.name) \(.uid)"),
		($jobs.jobs[] | (select(.watch) | "watch \(.name) \(.uid)"),
			(select(.trouble and .watch.overdue_ms != 1000) | "alert \(.name) \(.uid)"))
	' "$M/status.json" "$M/jobs.json" | sort
}

# ---- ways to follow advice: each has the command in `command` ----

runs() {
	as $who bash -c "${command/COMMAND/echo the job}" </dev/null >out 2>&1 || fail "$role: $command: $(<out)"
	[[ $command != *COMMAND ]] || check "$role: $command runs no job" grep -qx 'the job' out
}

# The command must not end by itself.
starts() {
	start_as $who bash -c "exec ${command/COMMAND/true}" </dev/null >out 2>&1
}

is_queued() {
	[[ $(<"$M/status/$name.json") = *"\"waiters\":["*"\"uid\":$uid,"*"],\"freeze\""* ]]
}

# It is the caller's turn at once if a slot is free.
waits() {
	if [ "$scene" = pool ]; then
		runs
		return
	fi
	starts
	wait_until 5 is_queued || fail "$role: $command does not wait: $(<out)"
	die TERM "$started"
	wait_until 5 eval '! is_queued' || fail "$role: $command keeps waiting"
}

shows_an_event() {
	"$TRY" "open:rw:$L/$name@try,slots=9,every=1h" >/dev/null
	grep -q "$name" out
}

follows() {
	starts
	wait_until 5 shows_an_event || fail "$role: $command shows nothing: $(<out)"
	die TERM "$started"
}

# follow WAY [LINE…]: follows `command` in this way. The picture in the file `before` loses exactly these lines.
follow() {
	"$1"
	picture >after
	same "$role: what ends by $command" "$(printf '%s\n' "${@:2}" | sort)" "$(comm -23 before after)"
	mv after before
}

ack_follow() {
	if [ "$scene" = retired ]; then
		follow runs
		same "$role: the jobs that $command acknowledges" 1 "$(count ".event == \"ack\" and .name == \"$name\"")"
	else
		follow runs "alert $name $(user_named)"
	fi
}

# advice_follow EFFECT: follows `command`, and prints a word for its kind into the file `offered`.
advice_follow() {
	local kind lifted=${command#lokt unfreeze }
	lifted=${lifted%% *} lifted=${lifted//\'/}
	case ${1#for *: } in
	"takes it"* | *"at once") kind=take && follow runs ;;
	"repeats the job"*) kind=repeat && follow runs ;;
	"waits for "*) kind='wait' && follow waits ;;
	"passes the freeze"*) kind=pass && follow runs ;;
	"follows its events") follow follows && return ;;
	"shows its last runs"*) follow runs && return ;;
	"stops the holder's"*) return ;; # that is the container or service of this test
	"releases your lease"* | "force-releases your own"*) kind=release && follow runs "hold $name $uid" ;;
	"force-releases the hold of $first"*) kind='break' && follow runs "hold $name $first" ;;
	"lifts your freeze") kind=thaw && follow runs "freeze $lifted $uid" ;;
	"lifts another user's freeze") kind=lift && follow runs "freeze $lifted ${freezers[$lifted]}" ;;
	"clears another user's cooldown") kind=clear && follow runs "cooldown $name $first" ;;
	"ends the alert"*) kind=ack && ack_follow ;;
	"ends the watch"*) kind=forget && follow runs "watch $name $(user_named)" ;;
	*) fail "$role: this test cannot follow: $command  $1" ;;
	esac
	echo $kind >>offered
}

# user_named: prints the user that `command` names, or else the caller.
user_named() {
	if [[ $command =~ --user\ ([0-9]+) ]]; then echo "${BASH_REMATCH[1]}"; else echo $uid; fi
}

# advised ADMIN OWNER MEMBER GUEST STRANGER: follows all that `lokt why` advises. Each role is offered these kinds of advice.
advised() {
	local -A wanted=([admin]=$1 [owner]=$2 [member]=$3 [guest]=$4 [stranger]=$5)
	local line command
	as $who lokt why "$name" >advice 2>&1
	: >offered
	picture >before
	while IFS= read -r -u 7 line; do
		[[ $line =~ ^\ \ (lokt\ .*[^ ])\ \ +([^ ].*)$ ]] || continue
		command=${BASH_REMATCH[1]}
		advice_follow "${BASH_REMATCH[2]}"
	done 7< <(grep -v 'takes it and\|repeats' advice; grep 'takes it and\|repeats' advice) # a success would end the caller's alert
	same "$role: the advice in: $(<advice)" "${wanted[$role]}" "$(xargs <offered)"
	if [ $role = stranger ] && [ -e "$M/declared/$name" ]; then
		check "a stranger is not told so: $(<advice)" grep -q 'may not take' advice
	else
		refute "$role is taken for a stranger: $(<advice)" grep -q 'may not take' advice
	fi
}

# ---- the scenes: each has a name of its own, which is declared once its users have their holds ----

declared() {
	local mode=666
	[ $role != stranger ] || mode=664
	declaration "${1:-$name}" $mode $ada
}

# colleague UID ARGUMENT…: runs lokt as a member of the team.
colleague() {
	as $1:$1:$team lokt "${@:2}" >out 2>&1 || fail "lokt ${*:2}: $(<out)"
}

# trains WHO…: each holds one of three slots, under the same label.
trains() {
	local user
	for user; do
		hold_as $user holder "$name@slots=3,owner=train"
	done
}

scene_free() {
	declared
	advised take take take take ""
}

scene_undeclared() {
	colleague $first lock $name 1h
	advised "wait break" wait wait wait wait
}

scene_pool() {
	trains $first $second
	declared
	advised "take break" "take break" "take" "take" ""
}

scene_own_hold() {
	trains $first $second
	hold_as $who holder "$name@slots=3"
	declared
	advised "wait release" "wait release" "wait release" "wait release" release
}

scene_own_lease() {
	colleague $first lock $name 1h --shared
	check "$role takes a lease" as $who lokt lock $name 1h --shared
	declared
	advised "take wait release" "take wait release" "take wait release" "take wait release" release
}

scene_cooldown() {
	colleague $first guard $name --every 1h -- true
	declared
	advised "clear take" "clear take" take take ""
}

scene_frozen() {
	declared
	colleague $first freeze $name 1h --label holidays
	freezers[$name]=$first
	advised "wait pass lift" "wait pass lift" "wait pass" wait ""
}

# The team's prefix covers the name's own declaration. Root's wider prefix is beyond the owner, and no one label passes both.
scene_prefixes() {
	declared "$name*"
	declared
	colleague $first freeze "$name*" 1h --label holidays
	code 0 freeze "${name%?}*" 1h --label upgrade
	freezers["$name*"]=$first freezers["${name%?}*"]=0
	advised "wait lift lift" "wait lift" wait wait ""
}

scene_own_freeze() {
	hold_as $who holder $name
	check "$role freezes" as $who lokt freeze $name 1h --label mine
	let_go "$holder"
	declared
	advised "wait pass thaw" "wait pass thaw" "wait pass thaw" "wait pass thaw" thaw
}

scene_failed() {
	local user
	for user in $first $who; do
		refute "a job fails" as $user lokt guard $name --overdue-after 1h -- false
	done
	declared
	advised "ack ack repeat take" "ack ack repeat take" "ack ack repeat take" "ack repeat take" ack
}

# The colleague's job of the same name is healthy. The --forget of an admin or an owner would end its watch too.
scene_retired() {
	colleague $first guard $name --overdue-after 26h -- true
	check "$role runs a job" as $who lokt guard $name --overdue-after 1s -- true
	declared
	wait_until 5 grep -q '"trouble":true' "$M/jobs/$name" || fail "the job is not overdue"
	advised "ack repeat take" "ack repeat take" "ack forget repeat take" "ack forget repeat take" "ack forget"
}

lokt_start allow_other,admins=$admins
declare -A freezers
for role in admin owner member guest stranger; do
	who=${people[$role]} uid=${people[$role]%%:*}
	for scene in free undeclared pool own_hold own_lease cooldown frozen prefixes own_freeze failed retired; do
		name=$role-$scene
		"scene_$scene"
	done
done
