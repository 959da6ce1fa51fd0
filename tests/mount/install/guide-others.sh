#!/usr/bin/env bash
# suites: once
# The guide's recipes do what it says while a second user does something else with the same name.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

others_ready
cp "$LOKT" "$T/bin/lokt"
lokt_start allow_other
export LOKT_MOUNT=$M PATH=$T/bin:$PATH
install -m 666 /dev/null ran
for file in db.gz sales.{csv,log}; do install -m 666 /dev/null "$file"; done
mkfifo -m 666 gate
# The jobs, and never the real systemctl.
for job in {deploy,test,hotfix,migrate,search,rebuild,backup,mirror,dump,photos,rotate,invoices,export,upload,copy,scrub}.sh \
	{queue,import,fetch,send,cleanup}.sh indexer scheduler bin/systemctl; do
	printf '#!/bin/sh\nbasename "$0" .sh >>ran\n' | install /dev/stdin "$job"
done
printf '#!/bin/sh\n' | install /dev/stdin bin/systemd-notify # services.sh has the real one
printf '#!/bin/sh\n' | install /dev/stdin bin/git # guide-truth.sh has the real one
printf '#!/bin/sh\necho upgrade >>ran\nexit "$(cat gate)"\n' | install /dev/stdin upgrade.sh

# recipe TEXT: prints the guide's first statement that begins so, with its further lines. It leaves out enclosing parentheses.
recipe() {
	awk -v text="$1" '{ sub(/^(\$ | +)/, "") } index($0, text) == 1 { on = 1 } on { print; if (!/&&$/) exit } END { exit !on }' \
		"$lib_tree/tools/docs/README.md" || fail "the guide lacks: $1"
}

# gives CODE WHO TEXT: that statement exits with this code.
gives() {
	as "$2" sh -c "$(recipe "$3")" >"$T/said" 2>&1
	local code=$?
	same "$3, as $2: $(<"$T/said")" "$1" $code
}

waiters_are() {
	[ "$(jq .totals.waiters "$M/status.json")" = "$1" ]
}

# waits COUNT WHO COMMAND: starts it, and it waits as one of so many.
waits() {
	start_as "$2" sh -c "$3" >>output 2>&1
	wait_until 10 waiters_are "$1" || fail "it does not wait: $3: $(<output)"
}

# ran_is DESCRIPTION JOBS: once all have ended, these jobs have run in this order.
ran_is() {
	wait
	same "$1" "$2" "$(xargs <ran)"
	: >ran
}

# ---- maintenance: the holder freezes and thaws, and a deploy waits ----
hold_as "$ada" holder deploy
waits 1 "$bob" "lokt guard deploy --wait -- ./deploy.sh"
waits 2 0 "$(recipe 'lokt freeze deploy 30m --label')"
check "the holder's own freeze" as "$ada" sh -c 'lokt freeze deploy 10m && lokt unfreeze deploy'
refute "the holder lifts root's" as "$ada" lokt unfreeze deploy --label upgrade
let_go "$holder"
exec 8>gate # the work has begun
code 0 unfreeze deploy --label upgrade
check "the lock outlasts the freeze" waiters_are 1
code 0 freeze deploy 1h --label upgrade
echo 0 >&8 && exec 8>&-
ran_is "maintenance" "upgrade deploy"

# ---- a pool: one slot is in use, a colleague has a longer freeze, and then the work fails ----
hold_as "$ada" holder gpu@slots=4
check "the colleague's freeze" as "$ada" lokt freeze gpu 10d
waits 1 0 "$(recipe 'lokt freeze deploy 30m --label' | sed 's/ deploy / gpu /; s/--ignore-freeze\|--under-lease/--slots 4 --take 4 &/')"
let_go "$holder"
wait_until 5 state_is gpu frozen || fail "the work passes the colleague's freeze"
within "its hours" 239 240 $(($(jq .remaining_ms "$M/freezes/gpu") / 3600000))
check "its end" as "$ada" lokt unfreeze gpu
exec 8>gate
same "the slots of the work" 4 "$(status gpu .holder.take)"
echo 1 >&8 && exec 8>&-
ran_is "the pool" upgrade
code 0 unlock gpu --owner upgrade     # in place of its expiry
code 2 guard gpu --slots 4 -n -- true # the failed work has left its freeze
told "database upgrade"
code 0 unfreeze gpu --label upgrade

# ---- the holidays and a hotfix ----
gives 4 "$bob" "lokt freeze 'prod-*'"
gives 0 0 "lokt freeze 'prod-*'"
waits 1 "$bob" "lokt guard prod-web --wait -- ./deploy.sh"
gives 2 "$bob" "lokt guard prod-web --ignore-freeze"
gives 4 "$bob" "lokt unfreeze 'prod-*'"
gives 0 0 "lokt guard prod-web --ignore-freeze"
check "the deploy still waits" waiters_are 1
gives 0 0 "lokt unfreeze 'prod-*'"
ran_is "the holidays" "hotfix deploy"

# ---- reboots: the same label of another user is another lease ----
turn=$(sed -n 's/^\tturn lock \(.*--wait .*\) &&$/lokt lock reboot --owner web1 \1/p' "$lib_tree/examples/reboots/lokt-reboot")
check "ada's turn" as "$ada" sh -c "$turn"
waits 1 "$bob" "$turn && systemctl reboot"
refute "bob ends ada's turn" as "$bob" lokt unlock reboot --owner web1
check "the end of ada's turn" as "$ada" lokt unlock reboot --owner web1
ran_is "reboots" "systemctl"
same "who is rebooting" "[$bob]" "$(status reboot '[.holders[].uid]' -c)"

# ---- a reason, and a pipeline whose label another user has too ----
gives 0 "$ada" "lokt lock staging 2h"
gives 2 "$bob" "lokt guard staging --try"
told "payment tests"
mapfile -d '' steps < <("$MANUAL" block README runs-on | sed -n '/- run:/,$ { s/^ *- run: |\?/\x00export LOKT_OWNER=ci-7; /; p }' | tail -c +2)
waits 1 "$bob" "${steps[0]}"
check "the tester is done" as "$ada" lokt unlock staging
wait
for step in 1 3; do
	as "$ada" sh -c "${steps[step]}" 2>said
	same "the exit code of another user's ${steps[step]}" 4 $?
done
waits 1 "$ada" "${steps[1]/lokt renew staging || exit/}"
check "the pipeline's step" as "$bob" sh -c "${steps[1]}"
check "the other user's step still waits" waiters_are 1
check "the pipeline's last step" as "$bob" sh -c "${steps[3]}"
ran_is "the pipeline" "deploy deploy"

# ---- a pool and a lock with one holder ----
hold holder psu
waits 1 "$bob" "$(recipe 'lokt guard psu')"
check "the waiter takes no slot of the pool" state_is rig free
let_go "$holder"
ran_is "the nested guards" test

# ---- --latest supersedes no other user's deploy, and a group waits for each name ----
hold holder deploy
waits 1 "$ada" "$(recipe 'lokt guard deploy --latest -E')"
waits 2 "$bob" "$(recipe 'lokt guard deploy --latest -E')"
let_go "$holder"
ran_is "--latest" "deploy deploy"
hold_as "$bob" holder cache@shared
waits 1 "$ada" "$(recipe 'lokt guard db+cache')"
let_go "$holder"
ran_is "the group" migrate

# ---- readers of two users run together, and a writer waits for the other user's ----
hold_as "$ada" holder index@shared
check "the second reader" as "$bob" sh -c "$(recipe 'lokt guard index --shared') wait"
waits 1 "$bob" "$(recipe 'lokt guard index -- ./rebuild.sh')"
let_go "$holder"
ran_is "readers and a writer" "search rebuild"

# lines PATTERN: prints the guards of the guide and of leader.md that follow this pattern, with the test's programs.
lines() {
	sed -nE "s,^$1(lokt guard .*),\1,p" "$lib_tree"/{tools/docs/{README,lokt-jobs.7,lokt-cron.7},examples/leader}.md |
		sed 's,/srv/,./,g'
}

# hold_name LINE: Ada holds the name of that guard.
hold_name() {
	hold_as "$ada" holder "$(sh -c "echo $(cut -d ' ' -f 3 <<<"$1")")"
}

# ---- a line of cron skips its job while another user has the name, and runs it the next time ----
mapfile -t entries < <(lines '[0-9*][^~]*~/.local/bin/' && lines ExecStart= | grep -e --try)
same "lines of cron, and of a timer" 16 ${#entries[@]}
for line in "${entries[@]}"; do
	hold_name "$line"
	as "$bob" sh -c "$line" >said 2>&1
	same "runs of $line" "" "$(<ran)"
	let_go "$holder"
	check "$line" as "$bob" sh -c "$line"
	check "a run of $line" test -s ran
	: >ran
done

# ---- a service waits for another user's ----
mapfile -t entries < <(lines ExecStart= | grep -v -e --try)
same "services" 3 ${#entries[@]}
for line in "${entries[@]}"; do
	hold_name "$line"
	waits 1 "$bob" "$line"
	let_go "$holder"
	ran_is "$line" "$(tr -d "'" <<<"${line##*/}")"
done

# declares TEXT [EDIT]: root runs the guide's declaration that begins so.
declares() {
	check "declare $1" sh -c "$(recipe "sudo lokt declare $1" | sed "s/^sudo //; s/--group web/--group $team/; ${2-}")"
}

# ---- a team's deploy lock: members take turns and pass each other's holidays, and an outsider is refused ----
team=61100
declares deploy
hold_as "$ada:$team" holder deploy
gives 2 "$bob:$team" "lokt guard deploy --try"
gives 4 "$carol" "lokt guard deploy --try"
waits 1 "$bob:$team" "$(recipe 'lokt guard deploy --timeout')"
let_go "$holder"
ran_is "the team" deploy
declares "'prod-*'"
gives 0 "$ada:$team" "lokt freeze 'prod-*'"
gives 0 "$bob:$team" "lokt guard prod-web --ignore-freeze"
ran_is "a member's hotfix" hotfix

# ---- a name that is declared for root: a colleague who copies the crontab entry is refused ----
check "before the declaration" as "$bob" lokt guard backup --try -- true
declares "backup --user root"
as "$bob" lokt guard backup --try -- ./backup.sh 2>>output
same "the colleague's backup" 4 $?
check "root's backup" lokt guard backup --try -- ./backup.sh
ran_is "the declared name" backup
