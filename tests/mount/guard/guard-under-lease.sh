#!/usr/bin/env bash
# suites: checked
# lokt guard --under-lease runs its command under an existing lease of the same user and owner label. It renews that lease,
# and does not release it afterwards.
# shellcheck disable=SC2016 # the inner shells expand them
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

need pgrep
lokt_start
export LOKT_MOUNT=$M
code 64 guard x --under-lease -- true
told "needs the lease's label"
export LOKT_OWNER=ada
for flag in --no-fork --grace=1m --every=1h --latest; do
	code 64 guard x --under-lease "$flag" -- true
	told "${flag%=*}"
done

# Without a lease it is an ordinary guard.
code 5 guard x --under-lease -- sh -c 'exit 5'
check "its own hold has an outcome" wait_until 5 happened '.event == "release" and .exit == 5'
code 0 guard x -- "$LOKT" guard x --under-lease --reenter -n -- true

code 0 lock x 1h
token=$(status x .holder.token)
code 6 guard x --under-lease -n --ttl 1s -- sh -c 'echo "$LOKT_TOKEN ${LOKT_FD:+fd}"; exit 6'
same "what the command sees" "$token fd" "$(<"$T/said")"
code 0 guard x --under-lease -n --close -- sh -c '[ -z "${LOKT_FD-}" ]'
code 0 guard x --under-lease -n -- "$LOKT" guard x --under-lease --reenter -n -- true
code 124 guard x --under-lease -n --max-time 100ms -- sleep 100
code 2 guard x --under-lease -n --owner bob -- true
code 2 guard x --under-lease -n --shared -- true
code 2 guard x+y --under-lease -n -- true
code 2 guard x --reenter -n -- true
same "the lease is as it was" "$token 3600000" "$(status x '"\(.holder.token) \(.holder.ttl_ms)"')"
code 0 unlock x
refute "it has no outcome" happened ".token == $token and (.exit or .signal)"

code 0 lock a+b 1h --slots 4 --owner bob
code 0 lock a+b 1h --slots 4 --take 2
code 0 guard b --under-lease -n --slots 4 -- printenv LOKT_SLOT
same "the lowest slot of the lease" 1 "$(<"$T/said")"
code 64 guard a+b --under-lease -n --slots 4 --take 3 -- true

# Two commands follow the TTL that the owner sets meanwhile, and never set it back.
code 0 lock kept 1h
guard kept --under-lease -- ./work kept
"$LOKT" guard kept --under-lease -- ./work second &
second=$!
works second
code 0 renew kept 3s
outlasts kept
kill "$second"
ends second
outlasts kept
code 0 renew kept 2h
kill -KILL "${guards[kept]}"
ends kept
same "the longer TTL stays" 7200000 "$(status kept .holder.ttl_ms)"

# A child with the descriptor keeps the lease after the command.
code 0 lock child 2s
"$LOKT" guard child --under-lease -- sh -c './work child &' 2>child.err
works child
outlasts child

# why and unlock name the job that an unlock kills. A server without the descriptor is no part of it.
code 0 lock deploy+site 1h
"$LOKT" guard site --under-lease -- bash -c './work server & ./work detached {LOKT_FD}>&- &' 2>server.err
"$LOKT" guard site --under-lease --close -- sh -c './work closed &' 2>closed.err
guard site --under-lease -- ./work site
for name in server detached closed; do
	works $name
done
for command in "2 why" "0 unlock"; do
	code "${command% *}" "${command#* }" deploy
	told "pid $(<server.pid) ("
	told "pid $(<site.pid) ("
	refute "$command names a process that continues" grep -E "pid ($(<detached.pid)|$(<closed.pid)) |more" "$T/said"
done
told "give guard --close"
ends server site
check "the server of --close continues" runs closed
check "the server without the descriptor continues" runs detached

# They name a job that has --close already, and one that only gets a warning.
code 0 lock shut+warned 1h
guard shut --under-lease --close -- ./work shut
guard warned --under-lease --on-lost warn -- ./work warned
code 2 why shut
told "pid $(<warned.pid) ("
code 0 unlock shut
told "kills the job that ran under the lease: pid $(<shut.pid) ("
told "continues without the lease: pid $(<warned.pid) ("
refute "unlock advises a flag that the job has" grep -F -e --close "$T/said"
ends shut
says warned "continues without it"
finish warned

# Only the value of --on-lost counts, not a lock of that name.
code 0 lock warn 1h
guard warn --under-lease -- ./work warn
code 0 unlock warn
told "kills the job that ran under the lease: pid $(<warn.pid) ("
ends warn

# A later lease of the same label is another one. The renewer sees only that one.
code 0 lock again 1h
guard again --under-lease -- ./work again
renewer=$(pgrep -P "${guards[again]}" -x renewer)
kill -STOP "$renewer"
code 0 unlock again
code 0 lock again 1h
kill -CONT "$renewer"
returns again 137
says again "its lease was unlocked"
same "renewals of the new lease" 0 "$(status again .holder.renewals)"

# An unlock leaves the job its --kill-after.
code 0 lock term 1h
guard term --under-lease --kill-after 1h -- sh -c 'trap "sleep 0.5; exit 7" TERM; ./work term & wait'
code 0 unlock term
returns term 7

code 0 lock broken 1h
guard broken --under-lease -- ./work broken
code 0 unlock --force broken
returns broken 137
says broken "broken by"

# A lease outlasts a restart of the daemon, and so does the job, unless the TTL passes.
code 0 lock long 1h
code 0 lock short 1h
guard long --under-lease -- ./work long
guard short --under-lease -- ./work short
code 0 renew short 2s
outlasts short
lokt_stop
returns short 137
says short "not renewed within 2"
lokt_start
check "the job has survived" runs long
code 0 unlock long
returns long 137
