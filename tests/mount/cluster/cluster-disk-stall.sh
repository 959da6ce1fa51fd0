#!/usr/bin/env bash
# suites: checked
# A host of a cluster serves while the disk of its state directory and its messages is frozen. Its copy of the log catches up,
# also if the server crashes before it could write the lines.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

need mkfs.ext4 fsfreeze
mkdir disk
truncate -s 32M disk.img
mkfs.ext4 -q disk.img || skip "no disk can be made here"
mount -o loop disk.img disk 2>/dev/null || skip "no disk can be mounted here"

# freeze: the disk stalls until `thaw`. No signal ends a write to it, so a process outside the test's group thaws it if the test dies.
freeze() {
	exec {frozen}> >(exec setsid sh -c 'read -r _; fsfreeze -u "$0"' "$T/disk")
	fsfreeze -f disk || fail "the disk cannot be frozen"
}

thaw() {
	echo >&"$frozen"
	exec {frozen}>&-
}

# answers COMMAND...: the command succeeds, and does not wait for the frozen disk. A request that the server has read outlasts SIGKILL.
answers() {
	"$@" {frozen}>&- &
	wait_until 5 gone $! && wait $!
}

stall_is() {
	[ "$(jq '.cluster.disk_stall_ms > 0' a/status.json)" = "$1" ]
}

is_stored() {
	catch_up a b
	cmp -s <(cat disk/state/log.*.jsonl) b/audit.jsonl
}

# fill: logs more than the server keeps in memory after it is written.
fill() {
	local i
	for ((i = 0; i < 500; i++)); do
		: <a/locks/filler || fail "a does not grant"
	done
}

etcd_start 1
host_start b
mkdir a
"$LOKTFS" -f -o "state=$T/disk/state,cluster=test,host=a,$ETCD_OPTIONS" "$T/a" >disk/messages 2>&1 &
wait_until 20 serving a || fail "a does not serve: $(cat disk/messages)"
at a
fill
wait_until 5 is_stored || fail "the copy is not written"
hold job job

freeze
answers "$LOKT" guard first -- true || fail "the host waits for its disk"
answers "$LOKT" guard second -- true || fail "the host waits for its disk"
check "the log has old lines" test "$(stat -c %s a/audit.jsonl)" -gt $((256 << 10))
check "readers get the new lines" answers sh -c 'tail -n 4 a/audit.jsonl | grep -q second'
"$LOKTFS" --upgrade "$T/a" >upgraded 2>&1 {frozen}>&- &
upgrade=$!
check "the stall is shown" wait_until 10 stall_is true
answers sh -c 'cat a/recent.txt >recent' || fail "recent.txt waits for the disk"
same "it lacks the old lines, and says so" missed "$(awk 'NR == 1 { print $2 }' recent)"
check "it has the new ones" grep -qE 'acquire +second ' recent
cat a/audit.jsonl >old-lines {frozen}>&- &
reader=$!
answers sh -c '"$LOKT" doctor >said; true' || fail "doctor waits for the disk"
told "disk has not responded"
check "a grant beside a reader of old lines" answers "$LOKT" guard third -- true
answers sh -c '"$LOKT" why second >said' || fail "why waits for the disk"
told "held it until"
state_is job held || fail "the hold is lost"
thaw

finished "$reader"
wait "$upgrade" || check "the upgrade names the disk" grep -q "check the disk" upgraded
wait_until 20 serving a || fail "a does not serve after the upgrade"
at a
check "that reader has all lines" cmp -n "$(stat -c %s old-lines)" old-lines b/audit.jsonl
check "up to those of the stall" grep -q second old-lines
check "the stall ends" wait_until 5 stall_is false
check "the copy catches up" wait_until 5 is_stored
check "the message names the disk" wait_until 5 grep -q "the disk of $T/disk/state does not respond" disk/messages
refute "a message blames etcd" grep etcd disk/messages

# A new server has no old lines in memory. guard reads the log before it waits, and after a break.
lokt_die KILL
wait_until 20 serving a || fail "a does not serve after a restart"
at a
freeze
catch_up a
answers sh -c '"$LOKT" guard broken -- sh -c "$0" 2>said; [ $? = 137 ]' \
	'"$LOKT" unlock broken --force --mount b; sleep 100' || fail "guard waits for the disk"
told "broken by"

# The crash leaves lines in memory. etcd cannot replace them, since a checkpoint follows them.
answers "$LOKT" guard fourth -- true || fail "the host waits for its disk"
for _ in 1 2 3 4 5 6 7 8; do
	answers dd if=/dev/zero of=a/files/big bs=256K count=3 conv=notrunc status=none || fail "a write fails"
done
kill -KILL "$D"
thaw
wait_until 20 gone "$D"
wait_until 20 serving a || fail "a does not serve again: $(cat disk/messages)"
check "no line is lost" wait_until 5 is_stored
