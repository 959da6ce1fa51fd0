#!/usr/bin/env bash
# Programs that lock by mkdir remove a lock whose time is old. A cluster must not make a live lock look like that.
. "$(dirname "$0")/lib.sh" || exit 1
. "${lib_self%/*}/cluster-lib.sh" || exit 1

# Host b reaches etcd through a relay, which the test can stop.
etcd_start 1
port=$(etcd_port)
python3 - "$port" "${ETCD_URLS[0]##*:}" 2>relay.log <<'END' &
import asyncio, sys

async def copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    while data := await reader.read(65536):
        writer.write(data)
    writer.close()

async def relay(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    replies, calls = await asyncio.open_connection("127.0.0.1", sys.argv[2])
    await asyncio.gather(copy(reader, calls), copy(replies, writer), return_exceptions=True)

async def main() -> None:
    await (await asyncio.start_server(relay, "127.0.0.1", sys.argv[1])).serve_forever()

asyncio.run(main())
END
relay=$!
host_start a session_ttl=2s
ETCD_OPTIONS=etcd=http://127.0.0.1:$port host_start b session_ttl=2s

state_of_b() {
	[ "$(jq -r .cluster.state b/status.json)" = "$1" ]
}

# in_rmdir PID: the process still waits for the mount when each of its lookups has had a turn.
in_rmdir() {
	for _ in 1 2 3 4; do
		grep -q request_wait_answer "/proc/$1/wchan" && cat b/status.json || return
	done
}

# The holder on a refreshes its lock while b is cut off. A contender on b sees the old time and removes the lock.
mkdir a/run/live a/files/dead b/run/own b/run/own/lock || fail "no locks"
touch -d '1 hour ago' a/run/live a/files/dead
catch_up b
kill -STOP $relay
wait_until 10 state_of_b joining || fail "b is not cut off"
touch a/run/live a/run/own/lock
check "b shows the old time" test b/run/live -ot a/run/live
pids=()
for lock in run/own/lock files/dead run/live; do
	rmdir b/$lock 2>>said &
	pids+=($!)
	wait_until 5 in_rmdir $! || fail "rmdir $lock does not wait"
done
kill -CONT $relay
finished "${pids[@]::2}"
! wait "${pids[2]}" || fail "b has removed a live lock"
catch_up b a
same "the locks that are left" "a/run/live a/run/own" "$(find a/run a/files -mindepth 1 | sort | xargs)"
check "b is up to date again" wait_until 5 rmdir b/run/live

# All hosts are down, and one comes back. The other's session still counts for the cluster's wall time.
host_crash a
host_crash b
sleep 3 # the time that the cluster misses
host_start a session_ttl=2s
before=$(now_ms)
wait_until 5 mkdir a/run/new || fail "no lock after the outage"
made=$(stat -c %.3Y a/run/new)
((${made/./} >= before - 1500)) || fail "a new lock is $((before - ${made/./})) ms old"
