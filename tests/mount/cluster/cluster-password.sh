#!/usr/bin/env bash
# suites: checked
# The password of user=NAME:PASSWORD is in no message of lokt mount, and not in the daemon's arguments. The daemon still logs in
# after a crash and an upgrade.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

password=hush$$
echo "$password" >secret

# discreet CODE ARGUMENT…: lokt exits with this code, and does not print the password.
discreet() {
	code "$@"
	refute "lokt ${*:2} prints the password" grep -Ff "$T/secret" "$T/said"
}

# works WHEN: the host grants locks, and no process shows the password.
works() {
	wait_until 15 serving a || fail "it does not serve $1"
	code 0 guard x --mount "$M" -- true
	same "processes that show the password $1" "" "$(grep -lsFf "$T/secret" /proc/[0-9]*/cmdline)"
}

etcd_start 1 --bcrypt-cost 4
for words in "user add root:$password" 'auth enable'; do
	# shellcheck disable=SC2086 # words
	check "etcdctl $words" etcd_ctl_at 0 $words
done
host_start a "user=root:$password,ttl=10m"

discreet 0 mount "$M" -o ttl=10m
told ",user=root:..."
discreet 1 mount "$M" -o "etcd_user=other:$password,cluster=test,$ETCD_OPTIONS"
told "without the option etcd_user=other:...;"
discreet 64 mount "cluster=test,user=root:$password"
discreet 64 mount "--user=root:$password"
discreet 64 start -o "user=root:$password"

works "at first"
lokt_die KILL
works "after a crash"
check "an upgrade" "$LOKTFS" --upgrade "$M"
lokt_started
works "after an upgrade"
lokt_stop

# Advice that repeats the options takes the password from a variable.
touch file
discreet 1 mount "$T/file/m" -o "state=$S,cluster=test,host=a,$ETCD_OPTIONS,user=root:$password,ttl=10m"
advice=$(sed -n "s,.*: lokt mount DIR,$LOKT mount $M,p" "$T/said")
refute "the advice runs without a password" env -u ETCD_PASSWORD sh -ec "$advice"
check "the advice" env ETCD_PASSWORD="$password" sh -ec "$advice"
lokt_started
works "after the advice"
lokt_stop
