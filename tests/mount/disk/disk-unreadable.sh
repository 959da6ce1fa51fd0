#!/usr/bin/env bash
# suites: checked
# A file of the state directory that cannot be read at a start is not taken for missing. strace fails the calls.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need strace
is_root || skip "only root can mount under strace, which disables the setuid bit of fusermount3"
strace -o /dev/null true 2>/dev/null || skip "strace cannot trace here"
# settled: the traced daemon serves, or has ended.
settled() {
	[ -e "$M/status.json" ] || lib_dead "$tracer"
}
# start_failing FILE CALLS [WHEN]: starts a daemon whose calls on this file get EIO. Returns false if it does not serve.
start_failing() {
	ASAN_OPTIONS=${ASAN_OPTIONS-}:detect_leaks=0 strace -f -o "$T/trace" -P "$1" -P "$S/$1" \
		-e "trace=$2" -e "inject=$2:error=EIO:when=${3-1+}" \
		"$LOKTFS" -f -o "state=$S,audit_max=64K${joining-}" "$M" 2>"$T/said" &
	tracer=$!
	wait_until 20 settled || fail "$1: the daemon neither serves nor ends"
	[ -e "$M/status.json" ] && lokt_started
}
# finish WHAT: stops the traced daemon, which has had a fault and has quarantined nothing.
finish() {
	! mounted || lokt_stop
	wait "$tracer"
	check "$1: a call has failed" grep -q INJECTED "$T/trace"
	refute "$1: a file is quarantined" compgen -G "$S/set-aside.*"
}

lokt_start audit_max=64K
while [ "$(lib_stored | wc -l)" -lt 3 ]; do
	"$CROWD" churn 1 20 "$L" >"$T/churn" || fail "$(cat "$T/churn")"
done
echo 1h >"$M/leases/db"
echo kept >"$M/files/f"
lokt_stop

for when in 1 2 3 4 5 6; do
	newest=$(lib_stored | tail -n 1)
	if start_failing "${newest##*/}" %%stat $when; then
		check "stat $when: the lease" state_is db held
		refute "stat $when: lines are lost" happened '.event == "corrupt-break"'
	fi
	finish "stat $when of the newest file"
done

older=$(lib_stored | tail -n 2 | head -n 1)
start_failing "${older##*/}" %%stat,openat || fail "no start without an older file: $(<said)"
finish "an older file"

start_failing contents openat || fail "no start without contents/"
refute "a file without its contents is read" cat "$M/files/f"
finish contents/

! start_failing cluster openat || fail "a start that cannot tell whether the host is of a cluster"
check "the reason" told "cannot read $S/cluster"
finish cluster

# Only the file `end` shows that the last lines are missing.
lokt_start audit_max=64K
same "the contents are back" kept "$(<"$M/files/f")"
hold holder x
token=$(status x .holder.token)
lokt_stop
sed -i '/"name":"x"/,$d' "$(lib_stored | tail -n 1)"
start_failing end openat || fail "no start without the file end"
hold holder y
above=$(status y .holder.token)
[ "$above" -gt "$token" ] || fail "token $above comes after $token"
let_go "$holder"
finish end

# Only the link `lost` shows that the tokens must jump.
ln -sf state-outdated:$((above + 1000000000)) "$S/lost"
! start_failing lost readlinkat || fail "a start with token $(jq .token "$L/x"), although tokens must jump"
check "the reason" told "cannot read $S/lost"
finish lost

# After a crash in a join, only the file `floor` has the single host's last token.
S=$T/joining joining=,cluster=test,etcd=http://127.0.0.1:1
mkdir -m 700 "$S"
echo 1000000 >"$S/floor"
! start_failing floor openat || fail "a join without the floor of its tokens"
check "the reason: $(<said)" told "cannot read $S/floor"
finish floor
