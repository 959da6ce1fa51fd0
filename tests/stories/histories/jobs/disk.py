"""Provides a disk for the state directories, which the test can freeze so that writes block."""

import contextlib
import fcntl
import os
import socket
from typing import Iterator, NoReturn

from servers import PATIENCE, command

FIFREEZE, FITHAW = 0xC0045877, 0xC0045878
CHANNEL = "LOKT_FREEZER"  # the variable that names the descriptor to the freezer


def serve(channel: socket.socket) -> NoReturn:
    """Freezes each filesystem whose descriptor arrives, until the next message or for PATIENCE seconds."""
    try:
        while descriptors := socket.recv_fds(channel, 1, 1)[1]:
            fcntl.ioctl(descriptors[0], FIFREEZE, 0)
            try:
                channel.send(b"f")
                channel.settimeout(PATIENCE)
                channel.recv(1)
            finally:
                fcntl.ioctl(descriptors[0], FITHAW, 0)
                os.close(descriptors[0])
            channel.settimeout(None)
            channel.send(b"t")
    finally:
        os._exit(0)


def start_freezer() -> None:
    """Call it before isolate(). Not even SIGKILL ends a writer of a frozen disk, so the freezer must outlive a run that is killed."""
    if CHANNEL in os.environ:
        return
    ours, theirs = socket.socketpair()
    if os.fork() == 0:
        os.setsid()
        ours.close()
        os.closerange(0, 3)
        serve(theirs)
    theirs.close()
    ours.set_inheritable(True)
    os.environ[CHANNEL] = str(ours.detach())


class Disk:
    """ext4 on a loop device. Raises RuntimeError if this machine cannot mount one."""

    def __init__(self, image: str, path: str) -> None:
        self.path, self.channel = path, socket.socket(fileno=int(os.environ[CHANNEL]))
        command("mkfs.ext4", "-q", "-E", "nodiscard,lazy_journal_init", image, "4G")
        command("mount", "-o", "loop,noinit_itable", image, path)

    def await_reply(self) -> None:
        if not self.channel.recv(1):
            raise RuntimeError(f"cannot stall the disk of {self.path}: the freezer has ended")

    @contextlib.contextmanager
    def stall(self) -> Iterator[None]:
        """Every write blocks meanwhile, as under fsfreeze(8) for a snapshot."""
        root = os.open(self.path, os.O_RDONLY)
        socket.send_fds(self.channel, [b"f"], [root])
        os.close(root)
        self.await_reply()
        try:
            yield
        finally:
            self.channel.send(b"t")
        self.await_reply()
