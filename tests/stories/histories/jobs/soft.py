"""Runs job after job under a soft lock of the library filelock: soft.py lock|read-write|version"""

import contextlib
import importlib
import os
import random
import subprocess
import sys
import time
from typing import Any, Iterator

filelock: Any = importlib.import_module("filelock")  # its classes depend on its version
POLL = float(os.environ.get("POLL", 0))  # seconds


class ReadWriteLock:
    """Stands in where filelock is older than 3.27. It has the protocol of SoftReadWriteLock in 3.29, without heartbeats."""

    def __init__(self, path: str) -> None:
        self.state, self.writer = filelock.SoftFileLock(f"{path}.state"), f"{path}.write"
        with contextlib.suppress(FileExistsError):
            os.mkdir(f"{path}.readers")
        self.readers, self.reader = os.open(f"{path}.readers", os.O_RDONLY), f"{path}.readers/{os.getpid()}"

    def mark(self, marker: str) -> bool:
        with self.state:
            if os.path.exists(self.writer):
                return False
            os.close(os.open(marker, os.O_CREAT | os.O_EXCL | os.O_WRONLY))
            return True

    def has_readers(self) -> bool:
        with self.state:
            return bool(os.listdir(self.readers))  # it rewinds the descriptor

    @contextlib.contextmanager
    def hold(self, marker: str) -> Iterator[None]:
        while not self.mark(marker):
            time.sleep(POLL)
        while marker == self.writer and self.has_readers():
            time.sleep(POLL)
        yield
        os.unlink(marker)

    def read_lock(self) -> contextlib.AbstractContextManager[None]:
        return self.hold(self.reader)

    def write_lock(self) -> contextlib.AbstractContextManager[None]:
        return self.hold(self.writer)


def serve(shared: Any, exclusive: Any) -> None:
    while True:
        mode, hold = ("shared", shared) if shared and random.random() < 0.5 else ("exclusive", exclusive)
        with hold():
            subprocess.call("work", env={**os.environ, "MODE": mode})
        time.sleep(random.uniform(0, 2 * POLL))


def main(what: str) -> None:
    real = hasattr(filelock, "SoftReadWriteLock")
    if what == "version":
        print(f"filelock {filelock.__version__}" + ("" if real else " has no SoftReadWriteLock, so its protocol stands in"))
        return
    path = f"{os.environ['RUN']}/{os.environ['NAME']}.lock"
    if what == "lock":
        serve(None, filelock.SoftFileLock(path).acquire)
    lock = ReadWriteLock(path) if not real else filelock.SoftReadWriteLock(
        path, heartbeat_interval=1, stale_threshold=float(os.environ["TTL"]), poll_interval=POLL)
    serve(lock.read_lock, lock.write_lock)


if __name__ == "__main__":
    main(sys.argv[1])
