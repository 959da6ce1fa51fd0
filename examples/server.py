#!/usr/bin/env python3
"""An asyncio server waits for a lock in the queue, and cancelling its task cancels the wait.

    server.py NAME

Copy all but main(), and import it in the main thread.
"""
import asyncio
import ctypes
import errno
import io
import json
import os
import signal
import sys
import threading
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from typing import TypeVar
from weakref import WeakSet

T = TypeVar("T")

# SIGURG interrupts a waiting open. This needs a handler, and libc's open(): os.open() would retry.
signal.signal(signal.SIGURG, lambda *_: None)
_libc = ctypes.CDLL(None, use_errno=True)
_locks: WeakSet[io.FileIO] = WeakSet()


def _close_locks() -> None:
    """A forked child, such as the worker of a process pool, must not keep the parent's locks."""
    for lock in _locks:
        lock.close()


os.register_at_fork(after_in_child=_close_locks)


async def with_lock(path: str, work: Callable[[int], Awaitable[T]]) -> T:
    """Waits for the lock at `path`, and returns `await work(token)` with the fencing token.

    If the lock is lost, this cancels the work and raises OSError. It does not renew a TTL.

    Cancelling the task cancels the work too, and the lock is held until `work` has returned. A thread
    or a subprocess outlives its cancelled await, so `work` must shield it and wait for its end.
    """
    holder = _Holder(path)
    holder.start()
    try:
        token = await asyncio.wrap_future(holder.granted)
    except BaseException:
        holder.abandon()
        raise
    try:
        job = asyncio.ensure_future(work(token))
        asyncio.wrap_future(holder.lost).add_done_callback(lambda _: job.cancel())
        return await job
    finally:
        holder.finished.set()
        await asyncio.wrap_future(holder.closed)
        if holder.lost.done():
            raise OSError(errno.ESTALE, "lost the lock", path)


def _running_future() -> Future[T]:
    """Returns a future that a cancelled task cannot cancel."""
    future: Future[T] = Future()
    future.set_running_or_notify_cancel()
    return future


class _Holder(threading.Thread):
    """Makes all calls to the mount for one lock, so that they block neither the loop nor its pool."""

    def __init__(self, path: str) -> None:
        super().__init__(daemon=True)
        self.path = path
        self.finished = threading.Event()  # the task no longer needs the lock
        self.granted: Future[int] = _running_future()
        self.lost: Future[None] = _running_future()
        self.closed: Future[None] = _running_future()

    def abandon(self) -> None:
        """Leaves the queue. The signal is repeated, since the first may come before the open."""
        self.finished.set()
        if not self.granted.done():
            _libc.tgkill(os.getpid(), self.native_id, signal.SIGURG)
            asyncio.get_running_loop().call_later(0.01, self.abandon)

    def run(self) -> None:
        # Block other signals, since later waiters can overtake this one while it is interrupted.
        signal.pthread_sigmask(signal.SIG_SETMASK, signal.valid_signals() - {signal.SIGURG})
        try:
            with open(self.path, "rb", buffering=0, opener=self._open) as lock:
                _locks.add(lock)
                self.granted.set_result(self._token(lock.fileno()))
                self._watch(lock.fileno())
        except Exception as error:
            if not self.granted.done():
                self.granted.set_exception(error)
        finally:
            self.closed.set_result(None)

    def _open(self, path: str, flags: int) -> int:
        while (fd := int(_libc.open(os.fsencode(path), flags))) < 0:
            code = ctypes.get_errno()
            if code != errno.EINTR or self.finished.is_set():
                raise OSError(code, os.strerror(code), path)
        return fd

    def _token(self, fd: int) -> int:
        hold = json.loads(os.pread(fd, 4096, 0))
        if hold["state"] != "held":
            raise OSError(errno.ESTALE, "lost the lock", self.path)
        return int(hold["token"])

    def _watch(self, fd: int) -> None:
        """Returns when the work has ended. Even after a loss, the open file may keep others out."""
        try:
            while not self.finished.wait(0.25):
                self._token(fd)
            self._token(fd)
        except (OSError, ValueError):
            self.lost.set_result(None)
            self.finished.wait()


def main() -> None:
    async def work(token: int) -> None:
        print("working with token", token, flush=True)
        await asyncio.sleep(1)

    if len(sys.argv) != 2:
        sys.exit("usage: server.py NAME")
    mount = os.environ.get("LOKT_MOUNT", "/mnt/lokt")
    asyncio.run(with_lock(f"{mount}/locks/{sys.argv[1]}@ttl=none,timeout=1m", work))


if __name__ == "__main__":
    main()
