#!/usr/bin/env bash
# suites: checked
# A daemon whose state directory was emptied or replaced warns, as does doctor, and grants no token twice.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/move-lib.sh" || exit 1

need python3
own_mounts
mount -t tmpfs lokt /var/lib || fail "cannot cover /var/lib"

# quiet DESCRIPTION [OPTIONS]: a start does not warn.
quiet() {
	: >"$T/daemon.log"
	lokt_start "${2-}"
	refute "$1: a warning" grep "served before" "$T/daemon.log"
}

# ends stop|kill: the daemon ends after a token, which is then in $last.
ends() {
	last=$(token)
	"lokt_$1"
	check "the supervisor ends" flock -w 30 "$S/lock" true
}

# warns CAUSE DETAIL: a start and doctor name the cause, and tokens jump.
warns() {
	: >"$T/daemon.log"
	lokt_start
	check "the warning" grep -F "$M was served before, but its state directory $S $1:" "$T/daemon.log"
	above "$1: a token" "$last" "$(token)"
	happened '.event == "token-jump" and .detail == $d' --arg d "$2" || fail "no $2 in the log"
	"$LOKT" doctor --mount "$M" >"$T/said"
	told "$S $1 at a start"
}

put_back() {
	rm -r "$S" && cp -r "$T/$1" "$S" || exit 1
}

quiet "a first start"
same "the first token" 1 "$(token)"
ends stop
cp -r "$S" "$T/early"
put_back early
quiet "a complete copy"
ends kill
quiet "after a crash"
within "a token after a crash" $((last + 1)) $((last + 1000)) "$(token)"

ends stop
put_back early
warns "had an older log" state-outdated
told "-o restored"
ends kill
rm -r "${S:?}"/*
warns "was empty" state-empty

# The loss is reported once. Doctor repeats it until the note is removed.
ends stop
quiet "the start after a loss"
same "jumps" 1 "$(count '.event == "token-jump"')"
"$LOKT" doctor --mount "$M" >"$T/said"
told "remove $S/lost"
rm "$S/lost"
refute "doctor without the note" grep "at a start" <("$LOKT" doctor --mount "$M")

# Another service's log is longer. An import has put our tokens ahead of the clock.
check "a jump of tokens" tee "$M/renew" <<<'{"event":"token-jump","next_token":8000000000000000}'
ends stop
mkdir "$T/elsewhere"
M=$T/elsewhere L=$T/elsewhere/locks S=$T/other
quiet "another mount point"
for _ in {1..50}; do : >"$L/job"; done
lokt_stop
M=$T/m L=$T/m/locks S=$T/s
put_back other
warns "had another log" state-replaced
ends stop
rm -r "$S"
warns "was missing" state-missing
ends stop

# With restored, an older copy is no surprise. Another path is another service.
put_back early
quiet "a restore" restored
ends stop
S=$T/second
quiet "another path"
same "the first token of another path" 1 "$(token)"
ends stop

# Version 0.2.0 noted only the path. A host of a cluster has no log of its own to lose.
mkdir "$T/old"
M=$T/old
if python3 -c 'import os, sys; os.setxattr("old", "user.lokt.state", sys.argv[1].encode())' "$S" 2>/dev/null; then
	L=$M/locks
	rm -r "${S:?}"/*
	warns "was empty" state-empty
	ends stop
	lokt_forget
	python3 -c 'import os, sys; os.setxattr("old", "user.lokt.state", sys.argv[1].encode())' "prod:$S"
	rm -r "$S"
	! "$LOKTFS" -o "state=$S" "$M" 2>said || fail "a cluster's host starts alone"
	told "a host of the cluster prod"
	rmdir "$M" && mkdir "$M" || fail "cannot make the mount point anew"
	quiet "after a cluster"
	ends stop
fi

# A power failure takes the lines that were not synced. A supervisor that takes over must not have noted them.
S=$T/power
quiet "before a power failure"
cp -r "$S" "$T/synced"
token >/dev/null
check "an upgrade" "$LOKTFS" --upgrade "$M"
wait_until 5 grep -qa supervise "/proc/${lib_supervisor[$D]}/cmdline" || fail "no new supervisor"
check "the new supervisor answers" "$LOKTFS" --upgrade "$M"
lokt_kill
put_back synced
quiet "after a power failure"
ends stop

# The noted line was trimmed away, and nothing says where the log ended.
S=$T/trimmed
quiet "a short history" audit_max=1M
python3 -Sc 'import os, sys
for _ in range(3000): os.close(os.open(sys.argv[1], os.O_RDWR))' "$L/job"
wait_until 5 test ! -e "$S/log.00000000000000000000.jsonl" || fail "the log is not trimmed"
lokt_kill
rm "$S/end"
quiet "a trimmed log"
ends stop

# A mount point that has become read-only keeps its attribute. The file has the newer note.
mkdir -p fixed/m
M=$T/fixed/m L=$T/fixed/m/locks S=$T/fixed-state
quiet "a writable mount point"
ends stop
mount --bind -o ro fixed fixed && rm -r "$S" || exit 1
warns "was missing" state-missing
ends stop
quiet "a read-only mount point after a loss"
ends stop

# A ramfs has no extended attributes, and a reboot empties a tmpfs.
for type in ramfs tmpfs; do
	mkdir "$type" && mount -t "$type" lokt "$type" && mkdir "$type/m" || fail "no $type"
	M=$T/$type/m L=$T/$type/m/locks S=/var/lib/lokt/$type
	quiet "a first start on a $type"
	ends stop
	rmdir "$M" && mkdir "$M" && rm -r "$S" || exit 1
	warns "was missing" state-missing
	ends stop
done
