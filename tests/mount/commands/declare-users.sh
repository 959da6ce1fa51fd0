#!/usr/bin/env bash
# suites: checked first
# lokt declare with several users: who may change what, and whom a change shuts out.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

others_ready
cp "$LOKT" "$T/bin/lokt"
lokt_start allow_other
export LOKT_MOUNT=$M PATH=$T/bin:$PATH
web=61100

# code_as WHO WANTED ARG…: as code.
code_as() {
	as "$1" lokt "${@:3}" >"$T/said" 2>&1
	local got=$?
	same "the exit code of lokt ${*:3}: $(<"$T/said")" "$2" "$got"
}

code 64 declare prod-db --slots 2
told "say who may take it"
code_as "$ada" 4 declare prod-db --user "$ada"
told "use sudo, or ask an admin"

# ---- users who lose the right keep what they have ----
code_as "$bob" 0 lock prod-web 1h --owner ci-41
code_as "$bob" 0 freeze prod-web 1h
code_as "$bob" 0 guard prod-cron --every 1h -- true
hold_as "$carol" holder prod-cache
code 0 declare 'prod-*' --user "$ada" --group $web
same "the hold" "$carol" "$(status prod-cache .holder.uid)"
same "the lease" "$bob" "$(status prod-web .holder.uid)"
same "the cooldown" "$bob" "$(status prod-cron .cooldown.uid)"
check "the freeze" test -e "$M/freezes/prod-web"
die KILL "$holder"
code_as "$bob" 4 guard prod-db -- true

# A prefix takes over from a name.
code 0 declare prod-db --everyone
code_as "$bob" 0 guard prod-db -- true
code 0 declare prod-db --remove
code_as "$bob" 4 guard prod-db -- true

# ---- the owner, and a member of the group ----
code_as "$ada:$ada:61101" 0 declare 'prod-*' --group 61101 --description ours
code_as "$ada" 0 declare 'prod-*' --everyone
for flag in --remove "--slots 2" "--user $bob" "--group $web"; do
	# shellcheck disable=SC2086 # words
	code_as "$ada" 4 declare 'prod-*' $flag
done
code_as "$bob:$bob:61101" 4 declare 'prod-*' --description mine
same "the file" "666 $ada 61101 ours" "$(stat -c '%a %u %g' "$M/declared/prod-*") $(<"$M/declared/prod-*")"

# ---- a team's freeze spares the names of other teams, and both commands say so ----
code 0 declare 'shop-*' --group $web
code 0 declare shop-web --user "$ada" --overdue-after 26h
code 0 declare shop-db --group $web --overdue-after 26h
code_as "$bob:$bob:$web" 0 freeze 'shop-*' 1h --label holidays
told "does not reach shop-web"
refute "the team's own name is spared" grep shop-db said
code 0 jobs 'shop-*' --json
same "the frozen rows" shop-db "$(jq -r '.jobs[] | select(.frozen).name' said)"
code 0 declare shop-api --user "$ada"
told "does not reach shop-api"
refute "an earlier declaration is named" grep shop-web said
code 0 freeze 'shop-*' 1h
refute "an admin's freeze spares a name" grep "does not reach" said
