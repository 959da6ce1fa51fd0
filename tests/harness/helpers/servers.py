"""Starts etcd and mounts, and waits for them. For stories/, promises/ and speed/, which have this folder on their path.

A failure is a RuntimeError that says what failed. The caller ends each process that it starts.
"""

import contextlib
import dataclasses
import http.client
import json
import os
import ssl
import subprocess
import time
import urllib.parse
from pathlib import Path
from typing import IO, Any, Callable, Optional, Sequence, TypeVar, Union

T = TypeVar("T")
Process = subprocess.Popen[bytes]

CACHE = Path(__file__).resolve().parents[3] / ".cache"  # tools/deps unpacks the programs that the machine lacks
os.environ["PATH"] += f":/usr/sbin:/sbin:{CACHE}/bin"
ETCD = os.environ.get("ETCD", "etcd")
PATIENCE = 60  # seconds; faults may be in the way meanwhile
UNREADY = (OSError, RuntimeError, http.client.HTTPException)  # how a call to a server that is not ready fails


class Timeout(RuntimeError):
    """A state that until() waited for has not come."""


def command(*words: str, text: str = "") -> str:
    """Runs a command with `text` as its input, and returns its output."""
    done = subprocess.run(words, input=text, capture_output=True, text=True, check=False, timeout=PATIENCE)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(words)}: {done.stderr.strip()}")
    return done.stdout


def until(what: str, attempt: Callable[[], Optional[T]], pause: float = 0.05, seconds: float = PATIENCE,
          retried: tuple[type[Exception], ...] = UNREADY) -> T:
    """Repeats an attempt until it returns a true value. An exception in `retried` counts as false."""
    end, why = time.monotonic() + seconds, ""
    while time.monotonic() < end:
        try:
            if result := attempt():
                return result
        except retried as error:
            why = f": {error}"
        time.sleep(pause)
    raise Timeout(f"waited {seconds} s until {what}{why}")


@dataclasses.dataclass
class Member:
    """A member of etcd."""

    name: str
    data: str  # its directory; its messages go to the same path with ".log"
    url: str  # for clients
    peers: dict[str, str]  # the peer URL of each member, including this one
    tls: Optional[ssl.SSLContext] = None  # to reach it, if its URL has https

    def identity(self) -> list[str]:
        """Returns the flags that describe it, for etcd and for restoring a snapshot."""
        return ["--name", self.name, "--data-dir", self.data, "--initial-advertise-peer-urls", self.peers[self.name],
                "--initial-cluster", ",".join(f"{name}={url}" for name, url in self.peers.items())]

    def start(self, program: Sequence[str], *flags: str, **popen: Any) -> Process:
        """Starts it without waiting. `program` is the command that runs etcd."""
        with open(f"{self.data}.log", "ab") as log:
            return subprocess.Popen([*program, *self.identity(), "--listen-client-urls", self.url, "--advertise-client-urls", self.url,
                                     "--listen-peer-urls", self.peers[self.name], *flags],
                                    stdin=subprocess.DEVNULL, stdout=log, stderr=log, **popen)

    def ask(self, path: str, body: Optional[str] = None, timeout: float = PATIENCE) -> str:
        """Sends a GET, or a POST if there is a body. It uses no proxy."""
        address = urllib.parse.urlsplit(self.url).netloc
        with contextlib.closing(http.client.HTTPSConnection(address, timeout=timeout, context=self.tls) if self.tls
                                else http.client.HTTPConnection(address, timeout=timeout)) as link:
            link.request("POST" if body else "GET", path, body)
            response = link.getresponse()
            text = response.read().decode()
        if response.status != 200:
            raise RuntimeError(text)
        return text

    def call(self, path: str, timeout: float = PATIENCE, **request: Any) -> Any:
        """Calls its JSON gateway."""
        return json.loads(self.ask(f"/v3/{path}", json.dumps(request), timeout))

    def await_serving(self, seconds: float = PATIENCE) -> None:
        """Waits until it answers a read, which needs a leader and all earlier commits."""
        until(f"etcd's member {self.name} serves", lambda: bool(self.call("kv/range", timeout=3, key="eA==")), seconds=seconds)


def mount_start(program: Sequence[str], options: str, point: str, log: IO[bytes], **popen: Any) -> Process:
    """Starts a daemon in the foreground, so that `log` gets all its messages. `program` is the command that runs loktfs."""
    return subprocess.Popen([*program, "-f", "-o", options, point], stdin=subprocess.DEVNULL, stdout=log, stderr=log, **popen)


def status(point: Union[str, Path]) -> Any:
    return json.loads(Path(point, "status.json").read_bytes())


def serves(point: Union[str, Path]) -> bool:
    """Returns true if a single host answers, or if a host of a cluster has its session."""
    cluster = status(point).get("cluster")
    return cluster is None or bool(cluster["state"] == "serving")
