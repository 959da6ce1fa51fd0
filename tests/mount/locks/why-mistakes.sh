#!/usr/bin/env bash
# suites: checked
# Makes the mistakes of somebody who knows flock, and checks that the advice in the file "why" fits and works.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start

# told PATTERN SCRIPT: the script fails in the mount, and why then matches. An open in it must be the last command.
told() {
	local said
	said=$(cd "$M" && bash -c "$2"$'\n''[ $? = 0 ] || cat why' 2>/dev/null)
	# shellcheck disable=SC2053
	[[ $said = *$1* ]] || fail "$2: expected '$1', but why says: $said"
}

# A process that would wait for itself.
own='this process holds'
told "$own a already" 'exec 9>locks/a; : >locks/a@try'
told "$own b already" 'exec 9>locks/b; (: >locks/b@try)'
told "$own c already" 'exec 9>locks/c; : >locks/c@timeout=10ms'
told "$own d already" 'exec 9>locks/d; echo 1m >leases/d'
told "$own f already" 'exec 9>locks/e+f; : >locks/f+g@try'
told "$own h already" 'exec 9>locks/h@shared; : >locks/h@try'
told "$own i already" 'exec 9>locks/i@slots=2 8>locks/i@slots=2; : >locks/i@slots=2,try'
told "$own j already" 'exec 9>locks/j@slots=2; : >locks/j@slots=2,take=2,try'
told "$own n already" 'exec 9>locks/n; bash -c ": >locks/n@try" 9>&-' # a child would wait for its script
check "the advice to close it" bash -ec "exec 9>'$L/k'; exec 9>&-; : >'$L/k@timeout=30s'"

# A process that would wait for somebody else.
other='is held by *; open it without try'
hold holder busy
hold half pool@slots=2
told "$other" 'exec 9>locks/l; : >locks/busy@try'
told "$other" 'exec 9>locks/m@shared; : >locks/m+busy@shared,try'
told "$other" 'exec 9>locks/pool@slots=2; : >locks/pool@slots=2,try'
# shellcheck disable=SC2016
told "$other" 'exec 9>locks/o; rm "locks/o@token=$(jq .holder.token status/o.json)"; echo 1m >leases/o; : >locks/o@try'
let_go "$holder"
let_go "$half"

# A word does not release anything.
echo 1h >"$M/leases/p"
told 'release it with rm' 'echo unlock >leases/p'
told 'To release the lease, rm its file' 'echo release >>leases/p'
check "the advice to remove the lease" rm "$M/leases/p"
told 'it has expired or was released' 'rm leases/p'
told 'To end the freeze, rm its file' 'echo 1h >freezes/q; echo thaw >freezes/q'
check "the advice to remove the freeze" rm "$M/freezes/q"
told 'to release it, close the file' 'exec 9>locks/r; echo unlock >&9'
told 'remove leases/s, with the @owner= that took it' 'echo 1h >leases/s@owner=me; rm locks/s'
check "the advice to give the owner" rm "$M/leases/s@owner=me"

# A wait that the user did not expect, and has interrupted.
hold busy waited
told 'opening this file waits for the lock, * as in locks/NAME@try' 'timeout --foreground -s INT 0.5 flock -n locks/waited true'
refute "the advice to try" timeout 30 flock -n "$L/waited@try" true
let_go "$busy"

# A pool in a lock group.
hold pooled rig@slots=3
told 'a size applies to every name' ': >locks/rig+psu@try'
let_go "$pooled"

# What joins names and options.
told 'options are joined with commas; only the first follows an @' ': >locks/t@shared,try@ttl=1m'
told 'options follow an @' ': >locks/t,try'
check "the advice to use a comma" bash -c ": >'$L/t@try,ttl=1m'"
told 'give each name its own file' 'echo 1h >freezes/t+u'
