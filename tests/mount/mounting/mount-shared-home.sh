#!/usr/bin/env bash
# suites: checked
# Tests the section A SHARED HOME of loktfs(8). Machines that share a home directory must each keep their own state. If
# Lokt cannot tell which machine a state directory belongs to, the user has to claim it.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1
need unshare nsenter pgrep
[ -f /etc/machine-id ] || skip "there is no /etc/machine-id to replace"
unshare -m -u -p -f --mount-proc true || skip "no pid namespaces here"

cp "$LOKT_BUILD/lokt-remote.so" "$T/bin"
states=$T/home/.local/state/lokt
declare -A init
nfs=()

# boot MACHINE HOST ID: starts a machine with a boot id of its own. Its machine id is 32 times the digit ID.
boot() {
	cat /proc/sys/kernel/random/uuid >"$T/$1.boot"
	printf '%032d\n' 0 | tr 0 "$3" >"$T/$1.id"
	unshare -m -u -p -f --kill-child --mount-proc sh -c "hostname $2 && mount --bind '$T/$1.id' /etc/machine-id &&
		mount --bind '$T/$1.boot' /proc/sys/kernel/random/boot_id && touch '$T/$1.up' && sleep 900; :" &
	wait_until 10 test -e "$T/$1.up" || fail "$1 does not start"
	init[$1]=$(pgrep -P $!)
}

# on MACHINE CODE ARGUMENT…: runs lokt there.
on() {
	through=(nsenter -t "${init[$1]}" -m -u -p)
	at_home "$2" env "${nfs[@]}" lokt "${@:3}"
}

# keeps MACHINE LEASE: a bare mount there has this lease.
keeps() {
	on "$1" 0 mount
	refute "a warning: $(<"$T/said")" grep -q 'separate\|served ' "$T/said"
	on "$1" 0 exists "$2"
	on "$1" 0 unmount
}

# follow MACHINE WORDS: runs the command that the last message has after these words.
follow() {
	local command
	command=$(sed -n "s/.*$2: lokt \([^;]*\).*/\1/p" "$T/said")
	[ -n "$command" ] || fail "no command after '$2': $(<"$T/said")"
	eval "on $1 0 $command"
}

boot a alpha 1; boot b beta 2; boot renamed gamma 1; boot remade f00d 3; boot twin alpha 4

# ---- a local disk: the state opens under a new name and id, unless its machine is running ----
on a 0 mount
on a 0 lock db 1h
on a 0 unmount
for machine in renamed remade a; do keeps $machine db; done
on a 0 mount
on b 0 mount
told "alpha has its own locks at $own; those of this machine are separate, unless both join a cluster"
on b 0 lock other 1h
on b 0 unmount
on a 0 unmount
keeps a db
keeps b other

# ---- NFS: the second machine never takes the state, not even by giving state= for its own ----
rm -r "$T/home/.local"
nfs=("LD_PRELOAD=$LD_PRELOAD:$T/bin/lokt-remote.so")
on a 0 mount
on a 0 lock db 1h
first=$(echo "$states"/*-lokt)
on b 1 mount -o "state=$first"
told "in use by loktfs on alpha"
on a 0 unmount
on b 0 mount
told "are separate"
on b 3 exists db
on b 0 unmount
on b 0 mount -o "state=$T/home/given"
on b 0 lock other 1h
on b 0 unmount
keeps a db
keeps b other
keeps renamed db
keeps a db

# ---- a mark of format 1 stays this machine's ----
cp "$lib_tree/tests/promises/formats/machine-1.txt" "$first/machine"
keeps a db

# ---- a new id: the user claims the state ----
on twin 1 mount
follow twin "to claim them"
told "was last used on alpha"
on twin 0 unmount
keeps twin db

# ---- an earlier release left no mark ----
rm "$first/machine"
on a 1 mount
follow a "to claim them"
on a 0 unmount
keeps a db
rm "$first/machine"
keeps b other
on remade 1 mount
follow remade "for separate locks"
on remade 3 exists db
on remade 0 unmount

# ---- each machine returns to its own folder, and notices its own loss ----
on b 0 mount "$T/home/b"
on b 0 lock mine 1h
at_home 0 fusermount3 -u "$T/home/b"
on remade 0 mount "$own"
on remade 0 unmount
keeps b mine
rm "$T/home/given"/{log.*,end}
on b 0 mount "$own"
told "was served before"
on b 0 unmount

# ---- NFS: each machine keeps its state on a disk of its own, with the manual's line ----
rm -r "$T/home/.local"
line=$("$MANUAL" block loktfs.8 state=/scratch) || fail "the manual has no line"
mkdir "$T/scratch"
for machine in a b; do
	nsenter -t "${init[$machine]}" -m mount -t tmpfs -o mode=777 none "$T/scratch" || fail "$machine has no disk"
	through=(nsenter -t "${init[$machine]}" -m -u -p)
	at_home 0 env "${nfs[@]}" sh -ec "${line/\/scratch/$T/scratch}"
	on $machine 0 lock "on-$machine" 1h
	on $machine 0 unmount
done
for machine in a b a; do keeps $machine "on-$machine"; done

# ---- NFS: XDG_STATE_HOME is the same path on each machine's own disk, and only a real loss is reported ----
rm -r "$T/home/.local"
nfs+=("XDG_STATE_HOME=$T/scratch/xdg")
for machine in a b a b; do
	on $machine 0 mount
	refute "$machine reports a loss: $(<"$T/said")" grep -q 'tokens jump' "$T/said"
	on $machine 0 unmount
	rmdir "$own" # NFS 3 keeps no attributes
done
nsenter -t "${init[a]}" -m sh -c "rm '$T/scratch/xdg/lokt'/*/log.* '$T/scratch/xdg/lokt'/*/end" || fail "a has no log"
on a 0 mount
told "tokens jump"
on a 0 unmount
