"""Runs one test case of cells.py, bare or under one wrapper. Each step waits for a condition instead of a fixed time, so
the result does not depend on the machine's speed."""
import os
import re
import select
import shlex
import signal
import socket
import struct
import subprocess
from contextlib import ExitStack, suppress
from itertools import count
from pathlib import Path

from . import proc
from .cells import CALLERS, KEYS, Cell

Sight = dict[str, str]  # each aspect, and what was seen of it
WRAPPERS = ("bare", "flock", "guard")
PROBE = os.environ["LOKT_BUILD"] + "/lokt-probe"
VERDICT = re.compile(r"^continues \d+|(?<=: all\] )[\w ]*\w", re.MULTILINE)  # of a script, or of make
numbers = count()


def receive(fd: int, size: int) -> bytes:
    """Returns no bytes once the other end is closed."""
    poll = select.poll()
    poll.register(fd, select.POLLIN)
    if not poll.poll(proc.PATIENCE * 1000):
        raise TimeoutError("no answer")
    with suppress(ConnectionResetError):
        return os.read(fd, size)
    return b""


def send_signal(pidfd: int, sig: int) -> None:
    with suppress(ProcessLookupError):
        signal.pidfd_send_signal(pidfd, sig)


class Trial(ExitStack):
    def __init__(self, cell: Cell, wrapper: str) -> None:
        super().__init__()
        self.cell, self.wrapper = cell, wrapper
        self.name = f"trial{next(numbers)}"
        self.keyboard = -1
        self.names: dict[str, str] = {}
        self.pidfds: dict[int, int] = {}

    def own(self, fd: int) -> int:
        self.callback(os.close, fd)
        return fd

    def command_line(self) -> list[str]:
        cell = self.cell
        words = [PROBE, cell.setting] if cell.setting else []
        if self.wrapper == "flock":
            words += ["flock", self.name + ".lock"]
        elif self.wrapper == "guard":
            words += [os.environ["LOKT"], "guard", self.name, "-q", "--"]
        words += [PROBE, self.name, "default" if cell.manner == "dies" else "catch"]
        if cell.caller == "make":
            Path(self.name + ".mk").write_text(f"all:\n\t{shlex.join(words)}\n")
            words = [self.name + ".mk"]
        return CALLERS[cell.caller] + words

    def start_caller(self) -> None:
        """bash looks for its terminal on standard error. In the other cells that goes to the pipe too."""
        source, errors = subprocess.DEVNULL, subprocess.STDOUT
        if self.cell.caller == "terminal":
            self.keyboard, source = map(self.own, os.openpty())
            errors = source
            self.names[os.ttyname(source)] = "terminal"
        self.caller = self.enter_context(subprocess.Popen(
            self.command_line(), stdin=source, stdout=subprocess.PIPE, stderr=errors, start_new_session=self.keyboard < 0))
        self.callback(self.caller.kill)
        assert self.caller.stdout
        self.output = self.caller.stdout.fileno()
        self.names[f"pipe:[{os.fstat(self.output).st_ino}]"] = "output"

    def start(self) -> None:
        """Returns when the command is ready and the caller waits for it."""
        with socket.socket(socket.AF_UNIX) as listener:
            listener.bind(self.name)
            listener.listen()
            listener.settimeout(proc.PATIENCE)
            self.start_caller()
            self.probe = self.enter_context(listener.accept()[0])
        self.command: int = struct.unpack("3i", self.probe.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))[0]
        self.orphaned = receive(self.probe.fileno(), 1)[0]
        self.started = self.command
        while proc.parent(self.started) != (self.caller.pid if CALLERS[self.cell.caller] else os.getpid()):
            self.started = proc.parent(self.started)
        for pid in proc.tree(self.started):
            self.pidfds[pid] = self.own(os.pidfd_open(pid))
            self.callback(send_signal, self.pidfds[pid], signal.SIGKILL)
        proc.await_state(self.caller.pid, "S")

    def inheritance(self) -> Sight:
        roles = {-1: "none", os.getpid(): "the test", self.caller.pid: "the caller", self.started: "the caller's child"}
        sight = proc.descriptors(self.command, self.names) | proc.inheritance(self.command, roles)
        jobserver = re.search(r"--jobserver-auth=(\d+),(\d+)", sight.get("variable MAKEFLAGS", ""))
        if jobserver:
            sight["jobserver"] = str([f"descriptor {fd}" in sight for fd in jobserver.groups()])
        if "variable MAKEFLAGS" in sight:  # from make 4.4 on it names a new FIFO
            sight["variable MAKEFLAGS"] = re.sub(r"fifo:\S+", "fifo", sight["variable MAKEFLAGS"])
        others = any(f"{PROBE}\0{self.name}\0" in Path(f"/proc/{pid}/cmdline").read_text() for pid in self.pidfds if pid != self.command)
        return sight | {"parent-death signal": str(self.orphaned), "others with its arguments": str(others)}

    def send(self) -> None:
        """Children get a signal before their parents, since guard allows only 100 ms for the other order. SIGKILL goes to
        parents first, so that none of them can report its child's death."""
        sig, target = self.cell.sig, self.cell.target
        if target == "group" and self.keyboard >= 0 and sig in KEYS:
            os.write(self.keyboard, KEYS[sig])
            receive(self.keyboard, 1)  # the echo follows the signal
        elif target == "group":
            os.killpg(os.getpgid(self.command), sig)
        else:
            pids = {"one": [self.started], "command": [self.command], "each": list(self.pidfds)}[target]
            for pid in pids if sig == signal.SIGKILL else reversed(pids):
                send_signal(self.pidfds[pid], sig)
        proc.await_state(self.caller.pid, "SZ")  # it has handled the signal

    def stop(self) -> Sight:
        pid = self.started if self.cell.target == "one" else self.command
        send_signal(self.pidfds[pid], signal.SIGSTOP)
        proc.await_state(pid, "T")
        both = all(proc.stat(each)[0] == "T" for each in (self.started, self.command))
        send_signal(self.pidfds[pid], signal.SIGCONT)
        return {"stopped": "both" if both else "one"}

    def signals(self) -> Sight:
        """guard passes signals on in their order, so the command has had all once it has the marker."""
        send_signal(self.pidfds[self.started if self.wrapper == "guard" else self.command], self.cell.marker)
        got = []
        while (byte := receive(self.probe.fileno(), 1)) and byte[0] != self.cell.marker:
            got.append(signal.Signals(byte[0]).name)
        if (self.cell.caller, self.cell.sig, self.cell.target) == ("make", signal.SIGTERM, "group"):
            got = sorted(set(got))  # make repeats it, and the kernel may merge the two
        return {"signals": " ".join(got), "command": "survives" if byte else "dies"}

    def end(self) -> Sight:
        with suppress(ConnectionError):
            self.probe.send(bytes([self.cell.sig if self.cell.manner == "raises" else 0, self.cell.code]))
        said = b"".join(iter(lambda: receive(self.output, 4096), b"")).decode()
        return {"status": ", ".join([*VERDICT.findall(said), f"returns {self.caller.wait()}"]),
                "messages": "\n".join(re.findall(r"^lokt:.*", said, re.MULTILINE))}

    def run(self) -> Sight:
        self.start()
        if not self.cell.sig:
            return self.inheritance() | self.end()
        if self.cell.sig == signal.SIGSTOP:
            return self.stop() | self.end()
        self.send()
        return self.signals() | self.end()


def observe(cell: Cell, wrapper: str) -> Sight:
    trial = Trial(cell, wrapper)
    try:
        return trial.run()
    except OSError as error:
        return {"trouble": f"{wrapper}: {error}"}
    finally:
        trial.close()
