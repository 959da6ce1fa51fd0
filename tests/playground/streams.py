"""Clients of the event streams, for streams.sh: streams.py SUPERVISOR PORT PORT PORT MOUNT MOUNT MOUNT"""
import http.client
import json
import os
import signal
import socket
import sys
import time
from concurrent.futures import ThreadPoolExecutor

supervisor, *ports = map(int, sys.argv[1:5])
mounts = sys.argv[5:]


def get(node, path, headers=None):
    connection = http.client.HTTPConnection("127.0.0.1", ports[node], timeout=60)
    connection.connect()
    connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
    connection.request("GET", "/_playground/" + path, headers=headers or {})
    return connection.getresponse()


class Stream:
    """A client. `lines` has the audit lines and `missed` events that it has read."""

    def __init__(self, node, name="replication", after=None):
        self.reply = get(node, "events/" + name, None if after is None else {"Last-Event-ID": after})
        self.lines = []
        assert self.reply.headers["Content-Type"] == "text/event-stream", self.reply.read()

    def until(self, wanted):
        """Reads up to the first wanted event."""
        deadline, fields = time.monotonic() + 60, {}
        for line in self.reply:
            assert time.monotonic() < deadline, f"the event never came; last: {self.lines[-1:]}"
            name, _, fields[name] = line.decode().partition(": ")
            if name == "\n" and "data" in fields:
                event = json.loads(fields.pop("data"))
                assert int(fields.pop("id", 0)) == event.get("seq", 0), event
                if event.get("event") != "stats":
                    self.lines.append(event)
                if wanted(event):
                    return event
        raise AssertionError("the stream ended")

    def through(self, seq):
        self.until(lambda event: event.get("seq") == seq)
        return self.lines


def status(node):
    with open(mounts[node] + "/status.json") as file:
        return json.load(file)


def cycle(name):
    os.close(os.open(f"{mounts[1]}/locks/{name}", os.O_RDONLY))


def mark():
    """Adds to the log, and returns its newest seq."""
    cycle("mark")
    return status(1)["log"]["seq"]


def log(after, last):
    with open(mounts[1] + "/audit.jsonl") as file:
        return [line for line in map(json.loads, file) if after < line["seq"] <= last]


def first_events():
    assert Stream(1, "benchmark").until(bool) == {"state": "idle"}
    assert Stream(1, "cluster", after=7).until(bool)["node_id"] == 1
    before = status(1)["log"]["seq"]
    assert Stream(1).until(lambda event: event.get("latency_ms"))["latency_ms"] > 0
    assert all(line["event"] in ("join", "settings") for line in log(before, 10**9)), "measuring is logged"


def resuming():
    first, last = mark(), mark()
    for stream in (Stream(0, after=first), Stream(2, f"replication?last_event_id={first}"),
                   Stream(1, "replication?last_event_id=1", after=first)):
        assert stream.through(last) == log(first, last)


def many_clients():
    first = mark()
    crowd = [Stream(2, after=first) for _ in range(200)]
    last = max(mark() for _ in range(10))
    lines = log(first, last)
    assert all(stream.through(last) == lines for stream in crowd)
    extra = [get(2, "events/replication") for _ in range(57)]
    assert any(reply.status == 503 for reply in extra), "clients are not limited"
    assert get(2, "locks").status == 200


def slow_client():
    first = mark()
    slow, quick = Stream(0, after=first), Stream(0, after=first)
    with ThreadPoolExecutor(50) as pool:
        for _ in range(6):  # together more than the server and the sockets keep
            list(pool.map(cycle, range(500)))
            quick.through(last := mark())
    assert quick.lines == log(first, last)
    quick.until(lambda event: event.get("ops_per_sec") or cycle("mark"))
    for stream in slow, Stream(0, after=first):
        seq = first
        for line in stream.through(last):
            seq += line["count"] if line["event"] == "missed" else 1
            assert line.get("seq", seq) == seq, line
        assert any(line["event"] == "missed" for line in stream.lines)


def mount_restarts():
    first = mark()
    stream, cluster = Stream(0, after=first), Stream(1, "cluster")
    os.kill(status(0)["daemon"]["pid"], signal.SIGKILL)  # the mount stays, with a new server
    stream.through(mark())
    os.kill(supervisor, signal.SIGSTOP)  # keeps the mount away
    try:
        os.kill(status(0)["daemon"]["pid"], signal.SIGTERM)
        stream.until(lambda event: event.get("latency_ms", 0) is None and get(0, "locks").status == 503)
        cluster.until(lambda event: event["nodes"][0]["health"] != "healthy")
        last = mark()
    finally:
        os.kill(supervisor, signal.SIGCONT)
    stream.through(last)
    assert stream.through(last := mark()) == log(first, last)


first_events()
from_another_log = Stream(1, after=10**9)
resuming()
many_clients()
mount_restarts()
slow_client()
from_another_log.until(lambda event: "seq" in event)
Stream(2).through(mark())  # the crowd has left, so there is room again
