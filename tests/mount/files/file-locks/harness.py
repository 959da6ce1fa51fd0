"""Runs the test cases ("stories") for file locks. Each gets its own path, relative to the mount, and fails by raising an
exception."""
import fcntl
import json
import os
import re
import select
import shlex
import signal
import socket
import sys
import termios
import time
import traceback
from typing import Any, Callable

import client

T = os.environ["T"]
M = T + "/m"
KINDS = ("flock", "posix", "ofd")
PATIENCE = 5 * int(os.environ.get("LOKT_TEST_PATIENCE", 3))  # seconds
stories, running = [], []
listener = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)


def same(wanted: object, got: object, what: str = "") -> None:
    assert wanted == got, f"{what}: wanted {wanted!r}, got {got!r}"


def until(condition, times=1):
    """Waits until the condition is true, with so many times the usual patience."""
    for _ in range(PATIENCE * 500 * times):
        if condition():
            return
        time.sleep(0.002)
    raise TimeoutError("the state was not reached: " + read("status.json"))


def shell(command):
    """Has the test's script run a command, which must succeed."""
    os.write(3, command.encode() + b"\n")
    same(b"0\n", os.read(4, 10), command)


def unless_cluster(quote: str) -> bool:
    """Guards a case that cannot hold on a cluster; see backend-lib.sh."""
    os.write(3, f"unless_cluster {shlex.quote(quote)}\n".encode())
    return os.read(4, 10) == b"0\n"


def at(path):
    return os.path.join(M, path)


def read(path):
    with open(at(path), errors="surrogateescape") as file:
        return file.read()


def put(path, text):
    with open(at(path), "w") as file:
        file.write(text)


def escape(name):
    return name.replace("%", "%25").replace("/", "%2F")


def status(name):
    return json.loads(read(f"status/{escape(name)}.json"))


def overview():
    with open(at("status.json"), encoding="utf-8") as file:
        return json.load(file)


def holders(name, member="pid"):
    return [holder.get(member) for holder in status(name)["holders"]]


def waiters(name):
    return [waiter["pid"] for waiter in status(name)["waiters"]]


def events(name, *kinds):
    """Returns the log's lines of these kinds about the lock."""
    lines = [json.loads(line) for line in read("audit.jsonl").split("\n") if f'"name":"{name}"' in line]
    return [line for line in lines if line["event"] in kinds]


def force(name):
    """Breaks the first hold of the lock."""
    os.unlink(at(f"locks/{escape(name)}@token={holders(name, 'token')[0]}"))


class Process:
    """A client (see client.py) that has the path open as descriptor 9, and has evaluated the expressions."""

    def __init__(self, path, *expressions, parent=None, uid=None):
        self.pid = int(parent.ask("fork()")) if parent else client.fork(inherit=False)
        self.pidfd = os.pidfd_open(self.pid)
        running.append(self)
        self.socket, _ = listener.accept()
        self.socket.settimeout(PATIENCE)
        if uid:
            self.does(f"os.setuid({uid})")
        if path:
            self.opens(9, path)
        for expression in expressions:
            self.does(expression)

    def start(self, expression):
        self.expression = expression
        self.socket.send(expression.encode())
        return self

    def result(self):
        return self.socket.recv(65536).decode()[:-1]

    def ask(self, expression):
        return self.start(expression).result()

    def gets(self, wanted="OK"):
        same(wanted, self.result(), self.expression)
        return self

    def does(self, expression, wanted="OK"):
        return self.start(expression).gets(wanted)

    def opens(self, fd, path):
        return self.does(f"open_as({fd}, {at(path)!r})")

    def forks(self):
        return Process(None, parent=self)

    def places(self):
        """Returns the number of its places in all queues."""
        return sum(waiter["pid"] == self.pid for lock in overview()["locks"] for waiter in lock["waiters"])

    def has_result(self):
        return bool(select.select([self.socket], [], [], 0)[0])

    def waits(self, expression=None):
        """Starts the expression, if there is one, and checks that the process is in a queue."""
        if expression:
            self.start(expression)
        until(lambda: self.places() or self.has_result())
        assert not self.has_result(), f"{self.expression} does not wait: {self.result()}"
        return self

    def sleeps(self):
        """Waits until it has read its expression and sleeps, so that the kernel has queued its request."""
        until(lambda: not any(fcntl.ioctl(self.socket, termios.TIOCOUTQ, bytes(4))) and
              ") S " in read(f"/proc/{self.pid}/stat"))

    def name(self):
        """Returns the name of the only lock that it holds."""
        [name] = [lock["name"] for lock in overview()["locks"] for each in lock["holders"] if each["pid"] == self.pid]
        return name

    def why(self, *words):
        text = self.ask(f"open({at('why')!r}).read()")
        assert all(word in text for word in words), f"why lacks one of {words}: {text!r}"

    def signal(self, number):
        signal.pidfd_send_signal(self.pidfd, number)
        return self

    def stop(self):
        self.signal(signal.SIGSTOP)
        until(lambda: ") T " in read(f"/proc/{self.pid}/stat"))

    def kill(self):
        running.remove(self)
        self.signal(signal.SIGKILL)
        assert select.select([self.pidfd], [], [], PATIENCE)[0], "a client survived SIGKILL"
        os.close(self.pidfd)
        self.socket.close()


def story(*variants: object, on_disk: bool = False) -> Callable[[Callable[..., None]], None]:
    """Registers a story, once for each variant. With on_disk it also runs on a local file, to show that Linux agrees."""
    def register(function):
        calls: list[tuple[Any, ...]] = [(variant,) for variant in variants] or [()]
        for i, arguments in enumerate(calls):
            for folder in [T, "run"] if on_disk else ["run"]:
                stories.append((function, f"{folder}/{function.__name__}-{i}", arguments))
    return register


def run(function, path, arguments):
    """Runs one story and ends its clients, which must release all their locks."""
    try:
        function(path, *arguments)
    finally:
        while running:
            running[-1].kill()
    until(lambda: not any(lock["holders"] for lock in overview()["locks"]))


def main():
    assert stories, "no story is registered"
    failed = False
    os.umask(0)
    listener.bind(T + "/clients")
    listener.listen()
    for function, path, arguments in stories:
        try:
            if re.search(os.environ.get("LOKT_STORY", ""), function.__name__):
                run(function, path, arguments)
        except Exception:
            print("FAIL:", path, ascii(arguments), traceback.format_exc(), flush=True)
            failed = True
    os.unlink(T + "/clients")
    sys.exit(failed)
