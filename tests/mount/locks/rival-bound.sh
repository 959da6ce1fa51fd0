#!/usr/bin/env bash
# suites: once
# Past the bound on a user's notes of scripts, only that user's oldest go, also after a crash, and no request fails.
# shellcheck disable=SC2016 # the scripts expand their own variables
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

others_ready
lokt_start allow_other,max_leases=20000/40000,max_names=20000/40000
export M
mkdir -m 777 marks

# keep WHO MARK SCRIPT: the user runs a script that takes leases, and stays.
keep() {
	start_as "$1" bash -ec "$3; : >'$T/marks/$2'; sleep 600; exit"
	wait_until 120 test -e "marks/$2" || fail "the script $2 does not get its leases"
}

# releases WHO NAME: a script of the user is refused that lease, and then succeeds in removing it.
releases() {
	as "$1" bash -c 'echo 1h >"$0" || rm "$0"; exit' "$M/leases/$2" 2>/dev/null
}

keep "$bob" bob 'echo 1h >"$M/leases/bob"'
keep "$ada" oldest 'echo 1h >"$M/leases/oldest"'
keep "$ada" short 'for i in {1..9000}; do echo 1ms >"$M/leases/short$i"; done'
refute "the rival after many leases that have ended" releases "$ada" oldest
keep "$ada" first 'for i in {1..4000}; do : >"$M/leases/a$i"; done'
lokt_die
keep "$ada" second 'for i in {1..4200}; do : >"$M/leases/b$i"; done'
refute "the rival of another user" releases "$bob" bob
refute "the rival for a recent lease" releases "$ada" a3000
check "the rival for the oldest lease" releases "$ada" oldest
