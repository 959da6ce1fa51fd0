#!/usr/bin/env bash
# suites: checked first
# A file system with another log is mounted over the state directory after the start, as by a line of /etc/fstab that does
# not wait for /var. The log that appears is used: its leases and freezes count, and tokens only grow.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

own_mounts
need jq
token_of() {
	jq -s '.[-1].token' <&"$1"
}

# A daemon on the file system's own log, as before the reboot.
mkdir "$T/disk"
mount --bind "$T/disk" "$S" || skip "nothing can be mounted here"
lokt_start
for i in {1..20}; do
	"$TRY" "open:rw:$L/history$i" close >/dev/null
done
echo 10h >"$M/leases/build"
echo 10h >"$M/leases/taken"
echo 10h >"$M/freezes/frozen"
highest=$(status taken .holder.token)
lokt_stop
wait_until 20 umount "$S" || fail "the supervisor still uses the state directory"

# The next one begins too early, on the hidden directory. Without its notes it does not notice.
lokt_forget
lokt_start
exec 9<>"$L/held"
exec 8<>"$L/taken"
low=$(token_of 9)
within "tokens begin again" 1 5 "$low"
echo 10h >"$M/leases/early"
queue waiter held
mount --bind "$T/disk" "$S"

wait_until 10 state_is frozen frozen || fail "the log is not noticed"
exec 7<>"$L/after@try"
within "a token above all" $((highest + 1)) 1000000000 "$(token_of 7)"
same "the lease of the disk" lease "$(status build .holder.kind)"
same "the lease from before" lease "$(status early .holder.kind)"
same "the hold from before" "$low held" "$(jq -rs '.[-1] | "\(.token) \(.state)"' <&9)"
same "who has what was leased" open "$(status taken .holder.kind)"
same "the end of its lease" 1 "$(count '.event == "force-break" and .name == "taken"')"

# All of it outlives the server.
lokt_die
same "the hold" "$low held" "$(jq -rs '.[-1] | "\(.token) \(.state)"' <&9)"
exec 9>&-
granted "$waiter"
same "the lease" lease "$(status build .holder.kind)"
state_is frozen frozen || fail "the freeze is gone"
cat "$M/audit.jsonl" >"$T/log"
verify_chain "$T/log" '*'

# The file system goes away again. The log below is an older one of this mount: what has ended since stays ended.
rm "$M/leases/early" "$M/freezes/frozen"
exec 6<>"$L/early"
umount -l "$S"
same "no lease comes back" open "$(status early .holder.kind)"
exec 9<>"$L/below@try"
within "tokens grow on" "$(($(token_of 7) + 1))" 1000000000 "$(token_of 9)"
lokt_die
same "the hold outlives the server" held "$(jq -rs '.[-1].state' <&6)"
state_is frozen free || fail "a freeze came back"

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

# The log that appears has a hold whose process still runs. Only a start looks for that process, so nothing is granted before.
lokt_kill
wait_until 20 umount "$S" || fail "the state directory is still in use"
lokt_forget
lokt_start
mount --bind "$T/disk" "$S"
wait_until 10 eval '! "$TRY" "open:rw:$L/probe@try"' || fail "the log with a live hold is used"
expect 'open EIO' "open:rw:$L/above@try"
lokt_stop
lokt_start
expect 'open EAGAIN' "open:rw:$L/above@try"
lokt_stop
