#!/usr/bin/env bash
# suites: checked long
# A new server is slow to load the cluster's state. Checks that requests which may wait do so, unless etcd is unreachable.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
need flock python3

# asks PID: the process waits for the server, which has read its request.
asks() {
	wait_until 5 grep -q 'request_wait\|fuse' "/proc/$1/wchan" || fail "$1 does not wait: $(cat errors)"
	"$TRY" "settle:$M"
}

# appender VAR FILE: a process opens the file, and appends to it after SIGUSR1. SIGTERM interrupts it.
appender() {
	"$TRY" catch "open:wr+append:$2" pause write:x >"$1.said" 5<&- 6<&- 7<&- 8<&- &
	printf -v "$1" %s $!
	wait_until 5 grep -q 'open OK' "$1.said" || fail "cannot open $2: $(<"$1.said")"
}

# answered VAR RESULT: the write of that appender has this result.
answered() {
	wait_until 10 grep -q '^write' "$1.said" || fail "$1 gets no answer"
	check "$1 gets $2, not: $(<"$1.said")" grep -q "^write $2" "$1.said"
}

# restart: the server crashes, and the next one serves without the state.
restart() {
	lokt_die
	same "the state" loading "$(jq -r .cluster.state "$M/status.json")"
}

etcd_start 1
host_start a session_ttl=10m
mkdir a/files/{new,old}
echo data >a/files/old/f
touch a/files/{sent,doubted,late,interrupted} a/run/x
: >errors

# ---- etcd is away, and the session lasts ----

sent='' doubted='' late='' interrupted=''
for name in sent doubted late interrupted; do
	appender $name a/files/$name
done
exec 5<a/run/x 6<a/run/x 7<a/run/x
flock 5
echo 1h >a/leases/granted
exec 4<>a/leases/granted
etcd_pause 0
# The first server proposes these two changes.
kill -USR1 "$sent" "$doubted"
asks "$sent" && asks "$doubted"
restart

kill -USR1 "$late" "$interrupted"
cat a/files/old/f >content 2>>errors &
waiting=($!)
# guard --grace reads its lease's line right after the grant, and takes an empty file for a lease that has ended.
head -n 1 <&4 >line 2>>errors &
waiting+=($!)
exec 4<&-
mkdir a/files/new/made 2>>errors &
waiting+=($!)
for fd in 7 6; do
	asks $!
	flock $fd 2>>errors &
	waiting+=($!)
done
for pid in "${waiting[@]}" "$sent" "$doubted" "$late" "$interrupted"; do
	asks "$pid"
done

# A signal limits a wait. Programs do not expect EINTR, and would repeat a change that may have happened.
kill -TERM "$interrupted" "$doubted"
expect 'open ETIMEDOUT' open:rw:a/locks/free@timeout=100ms
expect 'open EIO' open:rw:a/locks/free@try
expect 'open EIO' open:rd:a/status/free.json
check "why" grep -q "has not read the cluster's state" a/why
answered interrupted EIO
answered doubted EIO

restart
kill -STOP "$late" && kill -CONT "$late" # as by Ctrl-Z and fg
asks "$late"
etcd_resume 0
answered sent OK
answered late OK
finished "${waiting[@]:0:3}"
same "what was read" data "$(<content)"
same "the line of a lease" granted "$(jq -r .name line)"
same "what was written" "x x " "$(<a/files/sent) $(<a/files/late) $(<a/files/interrupted)"
check "the folder" test -d a/files/new/made
flock -u 5
wait_until 5 lib_dead "${waiting[3]}" || fail "the first waiter is not the next holder"
refute "the second waiter has ended" lib_dead "${waiting[4]}"
flock -u 7
finished "${waiting[@]:3}"
exec 5<&- 6<&- 7<&-

# ---- the session ends during a load that makes progress ----

port=$(etcd_port)
python3 "$lib_tree/tests/mount/cluster/slow-link.py" "$port" "${ETCD_URLS[0]}" 50000 >carried &
wait_until 10 grep ready carried || fail "the link does not start"
ETCD_OPTIONS=etcd=127.0.0.1:$port host_start b session_ttl=3s
head -c 400000 /dev/urandom >large
dd if=large of=a/files/large bs=20000 status=none
kill -KILL "$D"
wait_until 5 lib_dead "$D" || fail "the server survived SIGKILL"
check "a read over a slow link" cmp large b/files/large

# ---- an outage ends the wait ----

wait_until 15 serving b || fail "b does not serve"
lokt_started
exec 8<>b/locks/held
etcd_pause 0
restart
expect 'open EIO' open:rd:b/files/large
check "the holder is told" grep -q '"lost"' <&8
etcd_resume 0
