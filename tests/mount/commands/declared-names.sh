#!/usr/bin/env bash
# suites: checked first
# The commands on declared names: declared pool sizes, the board, and the message for a user who may not take the name.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

others_ready
cp "$LOKT" "$T/bin/lokt"
lokt_start allow_other
export LOKT_MOUNT=$M
web=62000

# declaration FILE MODE OWNER [TEXT]
declaration() {
	printf '%b' "${4-}" >"$M/declared/.new" && chown "$3" "$M/declared/.new" && chmod "$2" "$M/declared/.new"
	check "$1 is declared" mv "$M/declared/.new" "$M/declared/$1"
}

# code_as WHO WANTED ARG…: as code.
code_as() {
	as "$1" "$T/bin/lokt" "${@:3}" >"$T/said" 2>&1
	local got=$?
	same "the exit code of lokt ${*:3}: $(<"$T/said")" "$2" "$got"
}

# gets SLOTS ARG…: the LOKT_SLOT of a guard.
gets() {
	code 0 guard "${@:2}" -- printenv LOKT_SLOT
	same "LOKT_SLOT of guard ${*:2}" "$1" "$(<"$T/said")"
}

# rows NAME: its rows on the board, without the ages.
rows() {
	"$LOKT" jobs "$1" | sed -E '1d; s/ +/ /g; s/[0-9]+[smh]\b/N/g'
}

# ---- a declared size needs no flag, and asking for it is no refusal ----
declaration gpu@slots=4 666 0:0 'the A100s\n\tin \033[1mrack 3\n'
declaration tpu@slots=1 666 0:0
gets 0 gpu -F
gets 0 tpu
gets 0,1 gpu --take 2
gets 1 gpu -- "$LOKT" guard gpu -w 1m
gets 0 gpu -- "$LOKT" guard gpu --reenter
code 0 lock gpu 1h --owner ci
code 0 lock gpu 1h --owner ci --reenter
told "slot 0"
gets 0 gpu --under-lease --owner ci
code 0 unlock gpu --owner ci
refute "a refusal is logged" grep '"event":"deny"' "$M/audit.jsonl"
code 64 guard gpu --take 5 -- true
told "gpu is declared with --slots 4"
code 1 guard gpu -x -- true
told "to be its only holder, use --take 4"
code 1 lock free+gpu
told "gpu is declared with 4 slots, but you asked for 1; a size applies to every name, so use --slots 4 only if all are such pools"
code 0 status gpu
told $'rights  declared as gpu for everyone; 4 slots\nabout   the A100s in ?[1mrack 3'

# ---- a stranger learns who may, and an owner has an admin's rights ----
declaration 'prod-*' 664 "$ada:$web"
code_as "$bob" 4 guard gpu+prod-web -n -q -E 0 -- true
told "prod-web is not yours to take: the declaration prod-* admits only $ada and group $web"
refute "a stranger is told to log in again" grep "log in again" "$T/said"
declaration joined 664 "0:$(id -g nobody)"
code_as "$(id -u nobody):$web" 4 guard joined -- true
told "this process has older groups; log in again"
rm "$M/declared/joined"
code_as "$bob" 4 lock prod-web -q
told "the declaration prod-*"
code_as "$bob" 0 why prod-web
told "the declaration excludes this user"
told "ask the declaration's owner $ada or an admin"
refute "a stranger is advised to take it" grep "lokt guard" "$T/said"
code_as "$bob" 4 freeze prod-web
told "leaves that to $ada and group $web; to let you, an admin can change it with lokt declare"
code_as "$carol:$carol:$web" 0 lock prod-web 1h
code_as "$carol:$carol:$web" 0 freeze prod-web
code_as "$dave:$web" 4 unfreeze prod-web
told "only that user, the declaration's owner $ada or an admin"
code_as "$dave:$web" 4 unlock prod-web --force
told "only its user, the declaration's owner $ada or an admin"
code_as "$ada" 2 why prod-web
told "lokt unlock prod-web --force"
told "lokt unfreeze prod-web"
refute "the owner is told to ask for what she may do" grep "to lift the freeze" "$T/said"

# ---- advice names the user of a hold, whose label others may have too ----
code_as "$ada" 0 lock pool 1h --slots 2 --owner train
code_as "$bob" 0 lock pool 1h --slots 2 --owner train
code 2 why pool
told "force-releases the hold of $ada [label train]"
code_as "$bob" 2 why pool
told "ask $ada [label train] to release it"
code_as "$ada" 2 why pool
told "ask train, which runs as you, to release it"
refute "a name without a watch has one" grep "watched job" "$T/said"

# ---- a waiter that loses the right starts no job ----
hold holder late
as "$bob" "$T/bin/lokt" guard late -q -E 0 -- true 2>"$T/said" &
waiter=$!
wait_until 5 grep -q '"position":1' "$M/status/late.json" || fail "guard does not wait"
declaration late 644 0:0
# shellcheck disable=SC2154 # hold sets it
let_go "$holder"
wait "$waiter"
same "the waiter's exit code" 4 $?
told "the declaration late admits only root"

# ---- the board ----
code 0 jobs
told "declared for root"
declaration nightly@overdue=1ms 666 "$ada:0"
code 2 jobs --trouble nightly
told "never started"
code 4 jobs --forget nightly
told "its watch is declared"
declaration weekly@overdue=1h 666 "$ada:0"
code_as "$bob" 0 guard weekly --overdue-after 2h -- true
same "--overdue-after does not warn" "" "$(<"$T/said")"
code_as "$carol" 1 guard weekly -- false
same "one row has the runs of all users" "weekly failed .x N ago exit 1, N ago" "$(rows weekly)"
code_as "$bob" 0 why weekly
told "is recorded as a run of the watched job, so a success ends the trouble"
code 3 last weekly --user "$ada"
code_as "$bob" 0 guard gpu --overdue-after 1h -- true
code_as "$carol" 1 guard gpu --overdue-after 1ms --slots 8 -- true
same "each watch has its row" "gpu ($carol) overdue N never skipped N ago: wrong --slots
gpu ($bob) ok . N ago due in N" "$(rows gpu)"
code 0 stats --json late
told '"declared":1,"slots":0'
