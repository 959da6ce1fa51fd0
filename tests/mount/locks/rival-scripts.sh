#!/usr/bin/env bash
# suites: checked
# While two scripts that have both asked for one unlabelled lease are running, only the one that got it may renew, re-enter or
# release it. A lease can still be handed over to a process that has not asked for it.
# shellcheck disable=SC2016 # the scripts expand their own variables
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
need script

lokt_start
export LOKT_MOUNT=$M M
PATH=${LOKT%/*}:$PATH

# keep FIRST LAST: starts a script that runs FIRST, and LAST once the file `go` exists.
keep() {
	rm -f in go
	sh -c "$1 || exit; : >in; until [ -e go ]; do sleep 0.05; done; $2; exit" >keeper.said 2>&1 &
	keeper=$!
	wait_until 10 test -e in || fail "the script does not get the lease: $(<keeper.said)"
}

# keeper_ends: that script succeeds, and the lock is then free.
keeper_ends() {
	: >go
	wait "$keeper" || fail "the script that has the lease says: $(<keeper.said)"
	code 3 exists x
}

# step CODE SCRIPT: a script of its own exits with this code.
step() {
	local code=0
	bash -c "$2; exit" >said 2>&1 || code=$?
	same "the code of '$2', which says: $(<said)" "$1" $code
}

# ---- a refused script cannot touch the lease ----
keep 'lokt lock x 30m' 'lokt renew x && lokt unlock x'
step 2 'trap "lokt unlock x" EXIT; lokt lock x || exit'
same "the advice of lock and unlock" 2 "$(grep -c 'another script has taken it.*--owner' said)"
refute "the rival is told to renew or break the lease" grep -E 'lokt renew|--force' said
step 2 'lokt lock x --reenter'
told "--owner"
bash -c 'exec lokt lock x --wait' 2>waiter.said &
wait_until 10 grep -q 'if another run has taken it.*--owner' waiter.said || fail "a waiting rival is told: $(<waiter.said)"
kill $!
wait $!
step 4 'lokt lock x -q || lokt renew x'
step 4 'out=$(lokt lock x -w 0.1 2>&1) || (lokt unlock x; exit)'
step 0 'echo 5m >"$M/leases/x"; cat "$M/why"'
told "another script has taken it, so give each run its own label with @owner="
step 1 'echo 5m >"$M/leases/x" || rm "$M/leases/x"'
step 1 'lokt lock x -q || echo 5m >>"$M/leases/x"'
step 1 'lokt lock x -q || echo x 1s >"$M/renew"'
step 4 'lokt lock w+x -q || lokt unlock x'
echo 'lokt lock x -q || echo 5m >>"$M/leases/x"' >typed.sh
refute "a script that is started at a terminal renews it" script -qec 'exec bash typed.sh' /dev/null
is_uutils touch || step 1 'lokt lock x -q || touch -c "$M/leases/x"'
bash -c 'lokt lock x -q && true; lokt unlock x' 2>said
same "the code of a last command that replaces its shell" 4 $?
same "the renewals by rivals" 0 "$(status x .holder.renewals)"
keeper_ends

# ---- nor can a script whose own lease has expired ----
sh -c 'lokt lock x 0.3s -q; : >ready; until [ -e late ]; do sleep 0.05; done; lokt unlock x; exit' 2>slow.said &
slow=$!
wait_until 10 test -e ready || fail "the slow script does not get the lease"
keep 'lokt lock x 30m --wait' 'lokt unlock x'
: >late
wait $slow
same "the late release" 4 $?
keeper_ends

# ---- two scripts that wait with --reenter take turns ----
holder=
hold holder x
turns=()
for count in 1 2; do
	sh -c 'lokt lock x --reenter --wait -q && lokt unlock x; exit' &
	turns+=($!)
	wait_until 10 eval '[ "$(status x ".waiters | length")" = $count ]' || fail "script $count does not wait"
done
before=$(count '.event == "acquire"')
let_go "$holder"
for turn in "${turns[@]}"; do
	wait "$turn" || fail "a script that has waited fails"
done
same "their grants" $((before + 2)) "$(count '.event == "acquire"')"

# ---- nor does a waiter re-enter the lease of a script that has passed it ----
code 0 freeze x 1h --label holidays
sh -c 'lokt lock x --reenter --wait -q && lokt unlock x; exit' &
frozen=$!
wait_until 10 eval '[ "$(status x ".waiters | length")" = 1 ]' || fail "the script does not wait"
keep 'lokt lock x --ignore-freeze holidays' 'lokt unlock x'
same "the waiters" 1 "$(status x '.waiters | length')"
keeper_ends
code 0 unfreeze x --label holidays
wait $frozen || fail "the script that has waited fails"

# ---- one script, and separate steps ----
step 0 'lokt lock x && { lokt lock x || lokt renew x; } && sh -c "lokt lock x --reenter && lokt unlock x; exit"'
step 0 'lokt lock x'
step 0 'lokt lock x || lokt renew x && lokt unlock x'

# ---- a heartbeat, a person, a label and --force, while the script that has the lease runs ----
keep 'lokt lock x' :
step 0 'lokt renew x && lokt unlock x'
keeper_ends
keep 'lokt lock x' :
printf '%s\n' 'lokt lock x' 'lokt unlock x' 'exit $?' | script -qec 'bash --norc -i' /dev/null >said || fail "a person is refused: $(<said)"
keeper_ends
keep 'lokt lock x --owner a' :
step 0 'lokt lock x --owner a || lokt unlock x --owner a'
keeper_ends
keep 'lokt lock x' :
step 0 'lokt lock x || lokt unlock x --force'
keeper_ends

# ---- any program is a script, except where it calls unlink(2) itself ----
keep 'lokt lock x' :
cp "$BASH" no-shell
./no-shell -c 'lokt lock x -q || lokt unlock x; exit' 2>said
same "the code of a shell with another name" 4 $?
python3 -c 'import subprocess as s; s.run(["lokt", "lock", "x"]); exit(s.run(["lokt", "unlock", "x"]).returncode)' 2>said
same "the code of Python" 4 $?
check "a worker's unlink" python3 -c 'import os, subprocess as s; s.run(["lokt", "lock", "x", "-q"]); os.unlink(os.environ["M"] + "/leases/x")'
keeper_ends

# ---- other leases do not end the protection, whether they have ended or last ----
keep 'lokt lock x' 'lokt unlock x'
step 4 'lokt lock x -q
	for i in {1..300}; do echo 1ms >"$M/leases/short$i"; done
	for i in {1..300}; do echo 10m >"$M/leases/long$i"; done
	lokt unlock x'
keeper_ends
