#!/usr/bin/env bash
# suites: checked
# After a newcomer's mistake, the advice leads to what the user meant, and keeps the flags that the user gave.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/terminal.sh" || exit 1

PATH=$LOKT_BUILD:$PATH
lokt_start
export LOKT_MOUNT=$M

# advises COMMAND: lokt's message ends with this command.
advises() {
	local said
	said=$(<"$T/said")
	[[ $said = *": $1" ]] || fail "the advice is not '$1': $said"
}

# has NAME LIST LABEL: the holders or the waiters of the lock include this label.
has() {
	[ "$(status "$1" "any(.$2[]; .owner == \"$3\")")" = true ]
}

# ---- unlock --force with the label of a waiter ----
lokt guard rig --owner wanted -- sleep 600 &
wanted=$!
wait_until 10 has rig holders wanted || fail "the first job does not start"
lokt guard rig --owner unwanted -q -- touch started &
unwanted=$!
wait_until 10 has rig waiters unwanted || fail "the second job does not wait"
code 3 unlock rig --force --owner unwanted
told "only waits for rig (pid $unwanted on $(status rig .holder.host))"
advises "kill $unwanted"
code 3 unlock rig --owner unwanted
advises "kill $unwanted"
code 3 unlock rig --owner wanted
told ", and may let a waiting job start"
kill $unwanted
wait $unwanted
refute "the cancelled job has started" test -e started
check "the holder keeps the lock" has rig holders wanted

# Killing only the `lokt lock` of a script could let the script go on.
lokt lock rig --owner script --reason guard --wait -q &
wait_until 10 has rig waiters script || fail "the lease does not wait"
code 3 unlock rig --force --owner script
told "end the script itself"
refute "kill is advised" grep ': kill' "$T/said"
die TERM $!

# ---- unlock on one's own guard ----
code 3 unlock rig
told "ask its holder"
code 3 unlock rig --owner wanted --mount "$M"
told "breaking it kills pid"
advises "lokt --mount $M unlock rig --force --token $(status rig .holder.token)"
check "that advice" bash -c "$(sed 's/.*: //' "$T/said")"
wait $wanted
same "the exit code of that guard" 137 $?

# ---- unlock --force on a job without guard: a terminal learns that it keeps running ----
hold holder bare
code 3 unlock bare
told "breaking it does not stop its job"
shows 200x10 "$LOKT" unlock bare --force --mount "$M"
sees "the job that held it \(pid ${holder:?}\) keeps running"
die KILL "$holder"
hold holder bare
code 0 unlock bare --force
refute "a pipe gets that remark" grep 'keeps running' "$T/said"
die KILL "$holder"

hold first pool@slots=3
hold second pool@slots=3
code 3 unlock pool
advises "lokt status pool"
let_go "${first:?}" "${second:?}"

# ---- flags are kept ----
code 3 renew gone 90m --owner ci
advises "lokt lock gone 90m --owner ci"
code 0 lock mine 1h --owner ci
code 2 lock mine 2h --owner ci
advises "lokt renew mine 2h --owner ci"
code 64 --mount "$M" release mine --owner ci
advises "lokt unlock mine --mount $M --owner ci"
code 64 deploy -w 5
advises "lokt guard deploy -w 5 -- COMMAND"
code 64 deploy -n /bin/true
advises "lokt guard deploy -n /bin/true"
code 64 mine guard -n -- true
advises "lokt guard mine -n -- true"
code 64 deploy -n -- ./deploy.sh now
advises "lokt guard deploy -n -- ./deploy.sh now"
shows 200x10 "$LOKT" freeze all 2h --label db --reason 'a b' --mount "$M"
sees ": lokt --mount $M freeze @all 2h --label db --reason 'a b'$"

# ---- rm in locks/ for a lease ----
code 0 lock build 1h
refute "rm in locks/" rm "$M/locks/build"
[[ $(<"$M/why") = *"remove leases/build"* ]] || fail "why says: $(<"$M/why")"
check "rm in leases/" rm "$M/leases/build"

# ---- the name is missing ----
printf '#!/bin/sh\n' >backup && chmod +x backup
for row in '-- true|-- true' './backup|-- ./backup' '-n ./backup --full|-n -- ./backup --full' './absent.sh|-- ./absent.sh' \
	'-w 5 -c true|-w 5 -c true'; do
	# shellcheck disable=SC2086 # words
	code 64 guard ${row%|*}
	told "the name is missing"
	advises "lokt guard NAME ${row#*|}"
done
code 64 guard ./backup true
told "'./backup' is not a name"

# ---- a shell's line after -- ----
usual=$PATH PATH=$LOKT_BUILD:/usr/bin:/bin # a folder that the user may not search would make the exit code 126
code 127 guard x --owner ci -- 'echo hi'
advises "lokt guard x --owner ci -c 'echo hi'"
code 127 guard x -- 'false | cat'
refute "the advice for a pipe hides its failure" bash -c "$(sed 's/.*: //' "$T/said")"
advises "lokt guard x -- bash -o pipefail -c 'false | cat'"
for missing in no-such-program '/no such/program'; do
	code 127 guard x -- "$missing"
	same "a missing program" "lokt: $missing: command not found" "$(<"$T/said")"
done
PATH=$usual

# ---- guesses ----
code 64 mosaic --grid 4x4
advises "lokt demo mosaic --grid 4x4"
code 64 restart
advises "lokt mount"
told "loktfs --upgrade"
code 64 deploy make all
advises "lokt guard deploy -- make all"

# ---- a line that may mean several things gets the usage ----
for words in '-n deploy echo hi' '--try deploy -- echo hi' '-n deploy rm x' "--mount $M deploy make all"; do
	# shellcheck disable=SC2086 # words
	code 64 $words
	advises "lokt guard NAME [flags] -- COMMAND [ARG…]"
done
for words in '--timeout 5 minutes -- true' '--timeout 5 minutes true' '--reason new release --try -- true'; do
	# shellcheck disable=SC2086 # words
	code 64 guard deploy $words
	told "unexpected argument '$(cut -d ' ' -f 3 <<<"$words")' after the name deploy"
	advises "lokt guard NAME[+NAME…] [flags] -- COMMAND [ARG…]"
done

code 0 guard billing -- true
shows 200x20 "$LOKT" why biling --mount "$M"
sees 'the nearest is billing$'

# ---- why offers each command once ----
code 0 lock gpu 1h --slots 4 --owner other
code 2 why gpu --json
same "the offers of guard" '["lokt guard gpu --slots 4 -- COMMAND"]' "$(jq -c '[.advice[] | select(test(" guard "))]' "$T/said")"
