#!/usr/bin/env bash
# suites: checked first
# A file system is mounted over the state directory after the start, as by a line of /etc/fstab that does not wait for /var.
# The log of another mount is refused, and neither log loses anything. An earlier log of this mount is used again.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

own_mounts
need jq
token_of() {
	jq -s '.[-1].token' <&"$1"
}
grants() {
	"$TRY" "open:rw:$L/probe@try" close | grep -q '^close OK'
}
grants_here() {
	grants && grep -q probe "$S"/log.*
}
refuses() {
	"$TRY" "open:rw:$L/probe@try" | grep -q '^open EIO'
}

# A daemon on the file system's own log, as before the reboot.
mkdir -m 700 "$T/theirs" "$T/disk"
mount --bind "$T/theirs" "$S" || skip "nothing can be mounted here"
lokt_start
echo 10h >"$M/leases/build"
echo theirs >"$M/files/name"
lokt_stop
wait_until 20 umount "$S" || fail "the supervisor still uses the state directory"

# The next one begins too early, on the hidden directory. Without its notes it does not notice.
lokt_forget
lokt_start
exec 9<>"$L/held"
low=$(token_of 9)
echo 10h >"$M/leases/early"
echo 10h >"$M/freezes/frozen"
echo ours >"$M/files/name"
mount --bind "$T/theirs" "$S"
wait_until 10 refuses || fail "the log of another mount is used"
expect 'open EIO' "open:rw:$L/build@try"
check "the message" wait_until 10 grep -qs "mounting again with that log loses .*: findmnt -T $S\$" \
	"$T/daemon.log" "$LOKT_CRASHLOG/syslog"
umount -l "$(findmnt -no TARGET -T "$S")"
wait_until 30 grants || fail "no service after the directory came back"
same "the hold from before" "$low held" "$(jq -rs '.[-1] | "\(.token) \(.state)"' <&9)"
same "the lease from before" lease "$(status early .holder.kind)"
same "the file from before" ours "$(<"$M/files/name")"
state_is build free || fail "the other log's lease was taken over"
exec 9>&-

# The log moves to an empty file system, which goes away again. The log below is an older one of this mount: what has ended since
# stays ended.
mount --bind "$T/disk" "$S"
wait_until 10 grants_here || fail "the log does not move"
rm "$M/leases/early" "$M/freezes/frozen"
echo newer >"$M/files/name"
exec 6<>"$L/early"
umount -l "$S"
wait_until 30 eval '"$TRY" "open:rw:$L/back@try" close && grep -q back\" "$S"/log.*' || fail "no return to the log below"
same "no lease comes back" open "$(status early .holder.kind)"
exec 9<>"$L/below@try"
within "tokens grow on" "$(($(token_of 6) + 1))" 1000000000 "$(token_of 9)"
lokt_die
same "the hold outlives the server" held "$(jq -rs '.[-1].state' <&6)"
same "the file" newer "$(<"$M/files/name")"
state_is frozen free || fail "a freeze came back"
cat "$M/audit.jsonl" >"$T/log"
verify_chain "$T/log" '*'

# It is there and gone while no server can say so: what is below it is too old to go on from.
mount --bind "$T/disk" "$S"
exec 5<>"$L/above"
supervisor=$(jq .daemon.supervisor_pid "$M/status.json")
kill -STOP "$supervisor"
kill -KILL "$D"
umount -l "$S"
kill -CONT "$supervisor"
expect 'open EIO' "open:rw:$L/above@try"
mount --bind "$T/disk" "$S"
wait_until 30 state_is above held || fail "no service after the log came back"
lokt_started
same "the hold above" held "$(jq -rs '.[-1].state' <&5)"

# Mounting again uses the other log, with all that it had.
exec 5>&- 6>&- 9>&-
mount --bind "$T/theirs" "$S"
wait_until 10 refuses || fail "the log of another mount is used"
lokt_stop
lokt_start
expect 'open EAGAIN' "open:rw:$L/build@try"
same "its file" theirs "$(<"$M/files/name")"
lokt_stop
