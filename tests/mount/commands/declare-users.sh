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

# ---- the users who lose the right, and the commands that end what they have ----
code_as "$ada" 0 guard prod-db -- true
as "$dave" sh -c ": >$L/prod-db"
code_as "$bob" 0 lock prod-web 1h --owner ci-41
code_as "$bob" 0 freeze prod-web 1h
code_as "$bob" 0 guard prod-cron --every 1h -- true
code_as "$bob" 0 lock other 1h
hold_as "$carol" holder prod-cache
code 0 declare 'prod-*' --user "$ada" --group $web
same "the losers" "prod-cache $carol prod-cron $bob prod-db $dave prod-web $bob" \
	"$(sed -nE 's/^lokt: (.*): its recent user ([0-9]+) may no longer.*/\1 \2/p' said | sort | xargs)"
same "what they have" "cooldown freeze hold lease" "$(sed -nE 's/.* still has a ([a-z]+);.*/\1/p' said | sort | xargs)"
check "the commands" sh -ec "$(sed -n 's/.*to end it: //p' said)"
same "what is left" '[["other"],[]]' "$(jq -c '[[.locks[].name], .freezes]' "$M/status.json")"
die KILL "$holder"
code 0 declare 'prod-*' --group $web
refute "a repetition shuts nobody out" grep loses said

# A prefix takes over from a name.
code 0 declare prod-web --everyone
code 0 declare prod-web --remove
told "prod-web: its recent user $bob may no longer take it"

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
