#!/usr/bin/env bash
# suites: checked
# A host whose daemon stops in order and is back in time continues its session, and keeps its holds as orphans.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
flights shared
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

# job NAME [SPEC]: starts a job that has this lock open on the current host.
job() {
	./work "$1" 9<>"$L/${2:-$1}" &
	works "$1"
}

# taken NAME, freed NAME: host b is refused the lock, or gets it.
taken() {
	code 2 guard "$1" --try --mount "$T/b" -- true
}
freed() {
	code 0 guard "$1" --timeout 30s --mount "$T/b" -- true
}

session() {
	jq -c '.cluster.hosts[] | select(.self) | [.name, .ttl_ms]' "$M/status.json"
}

HOST_TTL=5m # so that only the daemon frees a lock
etcd_start 1 --unsafe-no-fsync
host_start b
host_start a

# ---- The holds stay for as long as their jobs ----
for name in kept closed broken; do job $name; done
job timed timed@ttl=2s
guard watched --overdue-after 1h -- ./work watched
lokt_stop
kill "$(<closed.pid)"
refute "a mount with an unknown option" "$LOKTFS" -o "state=$S,cluster=other,$ETCD_OPTIONS" "$M" 2>/dev/null
host_start a
freed closed
freed timed
taken kept
same "the orphan" "true $(<kept.pid)" "$(status kept '.holder | "\(.orphan) \(.kept_by)"')"
code 2 why kept
told "taken on an earlier mount, process $(<kept.pid) still has it open"
code 0 unlock broken --force --mount "$T/b"
freed broken

# guard kills its job, and that is a failure.
ends watched
freed watched
catch_up a
same "the killed job's run" '"failed"' "$(jq '.jobs[] | select(.name == "watched") | .last.result' "$M/jobs.json")"

# A crash of the server and a further restart change nothing, also for the holds of the mount in between.
job later
same "a new hold is no orphan" null "$(status later .holder.orphan)"
lokt_die
taken kept
lokt_stop
host_start a
taken kept
taken later
kill "$(<later.pid)"
freed later
refute "a warning: $(<"$T/daemon.log")" grep -q 'are lost\|stays at\|keeps the name' "$T/daemon.log"

# ---- A session keeps its name and its TTL ----
lokt_stop
host_start a session_ttl=4m,host=c
check "the warning about the TTL" grep -q 'session_ttl stays at 300s instead of 240s' "$T/daemon.log"
check "the warning about the name" grep -q 'keeps the name a instead of c' "$T/daemon.log"
same "the session" '["a",300000]' "$(session)"
taken kept
kill "$(<kept.pid)"
freed kept
for name in broken timed; do kill "$(<$name.pid)"; done
lokt_stop
host_start a session_ttl=2s,host=c
same "the next session" '["c",2000]' "$(session)"

# ---- After a longer stop, or SIGKILL, the locks end with the session ----
job late
lokt_stop
freed late
host_start a session_ttl=2s
job killed
host_crash a
host_start a session_ttl=2s
freed killed
