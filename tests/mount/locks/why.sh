#!/usr/bin/env bash
# suites: checked first
# Checks that the mount's file "why" explains the last refused request of the process that reads it, or of a parent
# process.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

me=$(id -un)
host=
unless_cluster 'also say where they come from' || host=" on $(hostname)"
lokt_start max_holds=2

# why TEXT: this is what the file says to a child of this shell; pid N stands for any process.
why() {
	same "the reason" "$1" "$(sed -E 's/pid [0-9]+/pid N/g; s/ \(denied [0-9]+ s ago\)$//' "$M/why")"
}

# no COMMAND…: it is refused.
no() {
	refute "it is refused" "$@"
}

same "nothing was refused" "" "$(cat "$M/why")"

# Each shell says "Invalid argument" or less.
options="options are ttl, timeout, try, shared, slots, take, owner, frozen, ignore, bind, every, retry, overdue, latest, idle, reason, read"
for shell in bash dash zsh fish 'busybox sh'; do
	command -v "${shell% *}" >/dev/null || continue
	# shellcheck disable=SC2086,SC2016
	same "$shell" "locks/${shell% *}@tll=30s: unknown option tll, the nearest is ttl; $options" \
		"$(M=$M N=${shell% *} $shell -c 'true >"$M/locks/$N@tll=30s"; cat "$M/why"' 2>/dev/null)"
done
no "$TRY" "open:rw:$L/a b"
why "locks/a b: 'a b' is not a name; use A-Z a-z 0-9 . _ - and no leading . or -; lokt name TEXT makes one of any text"
long=$(printf 'a%.0s' {1..300})
for dir in locks leases freezes; do
	no "$TRY" "open:rw:$M/$dir/$long"
	why "$dir/${long:0:255}: it has 300 bytes; at most 255 are allowed"
done

# Who and what is in the way.
hold holder x
no "$TRY" "open:rw:$L/x@try"
why "locks/x@try: x is held by $me$host (pid N); open it without try to wait, or with timeout=30s"
no "$TRY" "open:rw:$L/x@timeout=10ms"
case $(cat "$M/why") in
"locks/x@timeout=10ms: waited "*" ms, but x is held by $me$host (pid $holder); set a longer timeout, or timeout=none") ;;
*) fail "a timeout: $(cat "$M/why")" ;;
esac
no "$TRY" "open:rw:$L/w+x@slots=2"
why "locks/w+x@slots=2: x is in use without slots, as set by $(id -un)$host; leave slots out"
no rm "$L/x"
why "locks/x: x is held by $me$host (pid N); the lock is released when its holder closes the file; if you break it, stop its job first, which keeps running unless it is under lokt guard; to break the hold, remove locks/x@token=$(status x .holder.token)"
no rm "$L/x@token=999"
why "locks/x@token=999: that grant has ended; status has the token of the current one"
hold other y
no "$TRY" "open:rw:$L/z"
why "locks/z: you have reached the limit max_holds=2; close or release some, or mount with a higher max_holds"
no "$TRY" "open:creat+wr+trunc:$M/leases/x"
why "leases/x: x is held by $me$host (pid N); to wait for it, add the option timeout=30s to its name"
let_go "$other"

# Freezes.
echo 10m >"$M/freezes/f"
no "$TRY" "open:rw:$L/f"
[[ $(cat "$M/why") = "locks/f: f is frozen by $me until 20"*" UTC; to wait until the freeze ends, add the option frozen=wait to its name" ]] ||
	fail "a freeze: $(cat "$M/why")"
no bash -c "echo soon >'$M/freezes/f'"
why "freezes/f: 'soon' is not understood; write a time such as 30s or 10m, at most 30 days. To end the freeze, rm its file"
rm "$M/freezes/f"

# A lock that would wait for itself.
exec 9>"$L/own"
no bash -c "exec 8>'$L/own'"
why "locks/own: waiting would never end (deadlock: pid N waits for own); release one of the locks first"
no bash -c "echo foo >&9"
why "locks/own: 'foo' is not understood; write renew, or renew and a time, as in renew 10m. But this lock lasts only while it is open; to release it, close the file; to keep it longer, take a lease as in the mount's README"
exec 9>&-

# A buffered file joins a reason and a failure. A prompt that looks for git's files leaves that refusal in place.
no sh -c "printf 'reason \\nexit 3\\n' >'$L/own'"
why "locks/own: 'reason ' is not understood; write reason, a blank, and up to 127 bytes. But this lock lasts only while it is open; to release it, close the file; to keep it longer, take a lease as in the mount's README"
echo 1h >"$M/leases/own"
no sh -c "printf 'reason nightly\\nexit 3\\n' >>'$M/leases/own'"
stat "$M"/{locks,leases,freezes,jobs,status}/{.git,HEAD} >/dev/null 2>&1
why "leases/own: a reason and an exit status came in one write; give the status to rm, as in rm NAME@exit=3"
rm "$M/leases/own"

# The word renew never takes a lease.
no bash -c "echo renew >'$M/leases/word'"
why "leases/word: 'renew' is not understood; write a time such as 30s or 10m, at most 30 days. The word renew works only with >>"
no bash -c "echo renew >>'$M/leases/word'"
check "renewals" bash -ec "cd '$M/leases'; echo 1h >word; echo renew 2h >>word; echo renew >>word"
same "the renewed lease" "7200000 3" "$(status word '.holder | "\(.ttl_ms) \(.renewals)"')"
rm "$M/leases/word"

check "renew alone still succeeds" bash -c "echo renew >'$L/deploy'"
no bash -c "echo 'own 10m' >'$M/renew'"
why "renew: nobody holds own; lock it first"

# What is no refusal does not look like one: a file that is not in the root, or one that is made.
no cat "$M/leases/new"
last="leases/new: there is no such lease; if you had one, it has expired or was released; to take one, write a time such as 10m with >"
why "$last"
no test -e "$M/no-such-file"
why "$last"

# A refusal is not the answer to a later request that was granted, or that the kernel has failed.
earlier="the mount did not deny your last request; an earlier one was $last"
for later in ": >'$M/leases/newer'" ": <'$L/own'" "flock '$M/run/x' true" "! : >'$L/feature/login'"; do
	no cat "$M/leases/new"
	why "$last"
	check "$later" bash -c "$later"
	why "$earlier"
done

# Two sessions, as of two terminals, have their own refusals.
setsid -w bash -c "rm '$L/nobody' 2>/dev/null; cat '$M/why'" >"$T/said"
same "a session" "locks/nobody: nobody holds it; there is nothing to remove" "$(cat "$T/said")"
same "another one" "" "$(setsid -w cat "$M/why")"

# The server forgets it when it is restarted.
lokt_die
same "after a restart" "" "$(cat "$M/why")"
let_go "$holder"
