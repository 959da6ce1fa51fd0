"""trespass.py SEED MOUNT…: an admin keeps changing declarations, and a stranger keeps asking for their names.

A name is open to the stranger only while the admin has a lease on it. So each grant to the stranger is a violation, whenever it comes.
It prints a line for each result. After the end of its input it finishes with one whole round.
"""

import contextlib
import ctypes
import itertools
import json
import os
import random
import select
import sys
import threading
import time
from pathlib import Path

STRANGER, TEAM = 61009, 4242
PAUSE = 0.1  # seconds before a request is repeated

# The ways to give the right: an owner, a group and a mode.
OPEN = [(0, 0, 0o666), (0, TEAM, 0o664), (STRANGER, 0, 0o644)]
REQUESTS = ["locks/{}", "locks/{}@every=1s", "locks/{}+beside", "leases/{}@timeout=1h,ttl=1s", "leases/{}@timeout=1h,ttl=1s,reenter"]


def report(line: str) -> None:
    os.write(1, f"{line}\n".encode())


def declare(file: Path, uid: int, gid: int, mode: int) -> None:
    draft = file.with_name(f".{file.name}")
    draft.touch()
    os.chown(draft, uid, gid)
    draft.chmod(mode)
    draft.rename(file)


class Stranger(threading.Thread):
    """Waits for a name on one host until it is refused. Then it asks on each host, and at last takes a name that is not declared."""

    def __init__(self, lock: str, mounts: list[Path], request: str) -> None:
        super().__init__(daemon=True)
        self.lock, self.mounts, self.request = lock, mounts, request.format(lock)
        self.dismissed = False  # the admin no longer knows the state of the name

    def asks(self, mount: Path, request: str) -> bool:
        """Repeats a request until it is granted, or refused for lack of the right."""
        while not self.dismissed:
            try:
                os.close(os.open(mount / request, os.O_WRONLY | os.O_CREAT | os.O_TRUNC))
                return True
            except PermissionError:
                break
            except OSError:
                time.sleep(PAUSE)
        return False

    def run(self) -> None:
        ctypes.CDLL(None).setfsgid(STRANGER)  # these calls change only the calling thread
        ctypes.CDLL(None).setfsuid(STRANGER)
        for mount in self.mounts[:1] + self.mounts:
            granted = self.asks(mount, self.request)
            if self.dismissed:
                return
            report(f"granted {self.request} on {mount.name}" if granted else "refused")
        if self.asks(self.mounts[0], "locks/undeclared@shared"):
            report("served")


class Admin:
    def __init__(self, seed: int, mounts: list[Path]) -> None:
        self.random, self.mounts = random.Random(seed), mounts
        self.litter: list[Path] = []
        declare(mounts[0] / "declared/owned.*", 0, 0, 0o644)

    def close(self, file: Path, mode: int) -> None:
        """Takes the right away in one of four ways. Without the file the prefix governs."""
        way = self.random.choice(["remove", "rename", "replace", "change"])
        if way == "remove":
            file.unlink()
        elif way == "rename":
            file.rename(file.with_name(f".{file.name}"))
        elif way == "replace":
            declare(file, 0, TEAM, 0o644)
        elif mode == 0o666:
            file.chmod(0o644)
        else:
            os.chown(file, 0, 0)

    def contest(self, stranger: Stranger, seconds: float) -> None:
        """The stranger waits for so long with the right, and then loses it."""
        mount, name = self.random.choice(self.mounts), stranger.lock
        file, (uid, gid, mode) = mount / "declared" / name, self.random.choice(OPEN)
        self.litter += [file.with_name(f".{name}"), file, mount / "leases" / name]
        (mount / f"leases/{name}@ttl=1h").write_bytes(b"")
        declare(file, uid, gid, mode)
        stranger.start()
        while not json.loads((mount / f"status/{name}.json").read_bytes())["waiters"] and stranger.is_alive():
            time.sleep(PAUSE / 2)
        time.sleep(seconds)
        self.close(file, mode)
        (self.random.choice(self.mounts) / "leases" / name).unlink()
        stranger.join()

    def sweep(self) -> None:
        while self.litter:
            self.litter[-1].unlink(missing_ok=True)
            self.litter[-1].parent.stat()  # it may only be missing because the mount is
            self.litter.pop()

    def round(self, name: str, seconds: float) -> bool:
        """Returns false if a fault has failed a step. That step may still take effect, so the name is not judged from then on."""
        stranger = Stranger(name, self.random.sample(self.mounts, len(self.mounts)), self.random.choice(REQUESTS))
        with contextlib.suppress(OSError, ValueError):
            self.sweep()
            self.contest(stranger, seconds)
            report("round")
            return True
        stranger.dismissed = True
        time.sleep(PAUSE)
        return False


def main() -> None:
    os.setgroups([TEAM])
    admin = Admin(int(sys.argv[1]), [Path(mount) for mount in sys.argv[2:]])
    report("ready")
    for number in itertools.count():
        last = bool(select.select([sys.stdin], [], [], 0)[0])
        if admin.round(f"owned.{number}", 0 if last else admin.random.uniform(0, 0.6)) and last:
            break


if __name__ == "__main__":
    main()
