#!/usr/bin/env bash
# suites: checked
# A first join that Ctrl-C cancels is undone, although etcd then answers. An earlier member stays one. If only the command that
# waits for the mount is killed, the join still ends in a working mount.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/move-lib.sh" || exit 1

is_listed() {
	grep -q " $M " /proc/self/mountinfo
}

# interrupted SIGNAL CODE [FLAG]: starts a mount of the cluster, and sends its command the signal while etcd does not answer.
interrupted() {
	local command
	etcd_pause "${!ETCD_PIDS[@]}"
	env --default-signal "$LOKTFS" "${@:3}" -o "state=$S,cluster=test,$ETCD_OPTIONS" "$M" >said 2>&1 &
	command=$!
	wait_until 5 is_listed || fail "no mount begins: $(<said)"
	kill "-$1" "$command"
	etcd_resume "${!ETCD_PIDS[@]}"
	wait "$command"
	same "the exit code after SIG$1" "$2" $?
}

etcd_start 1
single b
before=$(jq .token "$L/x")
lokt_stop
history=$(cat "$S"/log.* | cksum)
interrupted INT 130
told "belongs to a single host again"
refute "the host is still a member" test -e "$S/cluster"
same "its log" "$history" "$(cat "$S"/log.* | cksum)"
interrupted TERM 0 -f
refute "the host is a member after a stop in the foreground" test -e "$S/cluster"
single b
refute "a loss is reported" grep "was served" "$T/daemon.log"
same "the next token" $((before + 1)) "$(jq .token "$L/x")"
lokt_stop

on new
mkdir "$M"
interrupted INT 130
refute "a new state directory is left: $(ls "$S" 2>&1)" test -e "$S"

host_start b
lokt_stop
interrupted INT 130
check "an earlier member stays one" test -s "$S/cluster"

on late
mkdir "$M"
interrupted TERM 143
wait_until 20 serving late || fail "the mount does not serve"
lokt_started
