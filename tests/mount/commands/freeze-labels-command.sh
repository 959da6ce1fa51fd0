#!/usr/bin/env bash
# suites: checked first
# Tests the commands that set, bypass and show two kinds of freeze: those with a freeze label, and those on a name prefix.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

lokt_start "$(for_others)"
export LOKT_MOUNT=$M

# shows REGEX: a line of the last output matches.
shows() {
	grep -Eq -- "$1" "$T/said" || fail "it does not show $1 but: $(<"$T/said")"
}

# ---- a name is frozen until its last freeze ends ----
code 0 guard prod-db -- true
code 0 freeze 'prod-*' 10d --label holidays
code 0 freeze prod-web 30m --label upgrade
shows '^prod-web is frozen for 30 min under the label upgrade$'
code 0 freeze prod-web 1h
code 0 freeze app 2h
code 2 guard app+prod-web -- true
shows 'prod-web is frozen .* label holidays, thaws in .* \(prod-\* is frozen\)$'
code 0 status prod-web
same "status shows each" 3 "$(grep -c '^frozen by' "$T/said")"
code 0 status
shows '^prod-web is frozen .* label upgrade'
code 0 top
shows '^prod-\* is frozen'
code 0 jobs
shows '^prod-db .* frozen for [0-9]+d[0-9]+h more: holidays$'
code 2 why prod-web
shows "^  lokt unfreeze 'prod-\*' --label holidays +lifts"
shows '^  lokt unfreeze prod-web --label upgrade +lifts'
code 0 unfreeze prod-web
code 3 unfreeze prod-web
shows 'lift that with: lokt unfreeze prod-web --label upgrade$'

# ---- a request passes one label ----
code 2 guard prod-web --ignore-freeze holidays -- true
shows 'label upgrade'
code 0 unfreeze prod-web --label upgrade
code 3 unfreeze prod-web --label upgrade
for way in -n -F --wait --grace=10s; do
	code 0 guard prod-web "$way" --ignore-freeze holidays -- true
done
code 0 lock prod-web --ignore-freeze holidays
code 0 audit --name prod-web
shows ' freeze +prod-\* +label holidays'
shows ' acquire .* passed the freeze holidays'
code 0 stats prod-web
shows 'prod-\* frozen: holi'

# ---- bad input ----
touch "$T/prod-a" "$T/prod-b"
cd "$T" || exit 1
code 64 freeze prod-* 1h
shows 'quote a prefix'
code 64 freeze run/x.lock --label a
shows 'a path takes no label'
code 64 freeze 'a*b'
code 64 freeze x --label a,b
code 64 guard x --ignore-freeze a,try -- true

# ---- a request passes the freezes of only one label ----
code 0 freeze twice 1h --label b
code 0 guard twice --ignore-freeze a --ignore-freeze b -- true
told "--ignore-freeze counts only once: 'b' replaces 'a'"
code 0 unfreeze twice --label b

# ---- other users ----
is_root || exit 0
others_ready
cp "$LOKT" "$T/bin/lokt"

# other WANTED ARG…: as code, for another user.
other() {
	as "$ada" "$T/bin/lokt" "${@:2}" >"$T/said" 2>&1
	same "the exit code of lokt ${*:2}" "$1" $?
}

other 2 guard prod-db --ignore-freeze holidays -- true
shows 'you lack the right to ignore that freeze'
other 2 guard prod-db+x --wait -w 100ms --ignore-freeze holidays -- true
shows 'you lack the right to ignore that freeze; gave up'
other 4 unfreeze 'prod-*' --label holidays
shows 'root has frozen it'
other 4 freeze 'test-*'
shows 'covers the whole prefix'
shows 'lokt declare, or .* admins='
other 4 freeze unheld
shows 'lokt declare, or .* admins='
other 4 freeze @all
shows 'an admin can; to let you, .* admins='
refute "a declaration is advised for @all" grep declare "$T/said"
code 64 freeze "$(printf 'a%.0s' {1..128})*"
shows 'a prefix has at most 127 bytes'
other 0 lock x 1h
other 0 freeze x 1d --reason repairs
code 0 freeze x 1h --reason repairs
shows "you have shortened another user's freeze: x was frozen by $ada"
other 4 unfreeze x
shows 'root has frozen it'
code 0 unfreeze x
other 0 freeze x 1m
code 0 unfreeze x --force
shows "you have lifted another user's freeze: x was frozen by $ada"
