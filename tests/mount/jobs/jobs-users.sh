#!/usr/bin/env bash
# suites: checked first
# lokt jobs with several users: each watch has its own row, and only its user or an admin ends it.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

others_ready
cp "$LOKT" "$T/bin/lokt"
lokt_start allow_other
export LOKT_MOUNT=$M

# code_as WHO WANTED ARG…: as code.
code_as() {
	as "$1" "$T/bin/lokt" "${@:3}" >"$T/said" 2>&1
	local got=$?
	same "the exit code of lokt ${*:3}: $(<"$T/said")" "$2" "$got"
}

# rows NAME: the first columns of its rows, without the ages.
rows() {
	"$LOKT" jobs "$1" | sed -E '1d; s/ +/ /g; s/[0-9]+[smh]\b/N/g'
}

# ---- another user's success hides no failure ----
code 1 guard backup --overdue-after 1h -- false
code_as "$ada" 0 guard backup -- true
same "the watch names its user" "backup (root) failed x never exit 1, N ago" "$(rows backup)"
code_as "$bob" 0 guard backup --overdue-after 1h -- true
same "a row for each watch" "backup (root) failed x never exit 1, N ago
backup ($bob) ok . N ago due in N" "$(rows backup)"
code_as "$ada" 2 jobs --trouble backup
code_as "$bob" 2 last backup
told "by root: exit 1; no known success"
code 0 last backup --user "$bob"
code 2 last backup --within 1h

# ---- a watched job's success hides no later failure from last, and a declared watch takes anybody's success ----
code 0 guard sync --overdue-after 1h -- true
code_as "$ada" 1 guard sync -- false
code 2 last sync
code 1 guard sync --overdue-after 1h -- false
code_as "$ada" 0 guard sync -- true
code 0 jobs --ack sync
code 2 last sync
code 0 declare sync --everyone --overdue-after 1h
code_as "$ada" 0 guard sync -- true
code 0 last sync

# ---- a name without a watch has one row ----
code_as "$bob" 0 guard deploy -- true
code_as "$ada" 0 guard deploy -- true
code_as "$ada" 5 guard deploy -- sh -c 'exit 5'
same "the last run, and anybody's success" "deploy failed x N ago exit 5, N ago; not watched" "$(rows deploy)"

# ---- a stranger's freeze excuses nothing ----
code_as "$ada" 0 guard report --overdue-after 1ms -- true
code_as "$bob" 0 lock report 1h --owner bob
code_as "$bob" 0 freeze report 90m --reason mine
code 2 jobs --trouble report
check "the freeze is named" grep -E "frozen by $bob for 1h[23][0-9]m more: mine" "$T/said"

code_as "$bob" 2 why report
refute "a stranger is not told to end the watch" grep -e --forget -e --ack "$T/said"

# ---- --ack and --user ----
code_as "$bob" 1 guard backup --overdue-after 1h -- false
code 0 why backup
told "lokt jobs --ack backup --user $bob"
code_as "$carol" 4 jobs --ack backup
told "not yours to acknowledge"
code_as "$bob" 4 jobs --ack backup --user root
code 0 jobs --ack backup --user "$bob"
same "an admin learns which trouble remains" "backup (root) is still in trouble
acknowledged backup ($bob)" "$(<"$T/said")"
code 0 jobs --forget deploy --user "$bob"
same "only that user's job is forgotten" "forgot deploy ($bob)" "$(<"$T/said")"

# ---- --forget ----
code_as "$carol" 4 jobs --forget backup
told "not yours to forget"
code_as "$ada" 0 jobs --forget backup
same "a user learns which watches remain" "backup (root) is still watched
forgot backup ($ada)
backup ($bob) is still watched" "$(<"$T/said")"
code 0 jobs --forget backup
same "an admin learns whose watches have ended" "forgot backup (root) and its watch
forgot backup ($bob) and its watch" "$(<"$T/said")"
