"""For cluster-stale.sh: checks that a host sees another host's writes after a grant, despite the kernel's cache. The
arguments are the mount points of the two hosts."""

import contextlib
import fcntl
import itertools
import mmap
import os
import sys
from typing import Callable, Iterator

HERE, THERE = sys.argv[1:]
OLD = b"old text\n"
numbers = itertools.count()
Use = Callable[[int, mmap.mmap], object]


def piped(move: Callable[[int], int]) -> bytes:
    out, into = os.pipe()
    move(into)
    os.close(into)
    with open(out, "rb") as pipe:
        return pipe.read()


def copied(fd: int, _: mmap.mmap) -> bytes:
    with open(f"{HERE}/files/copy", "w+b", buffering=0) as copy:
        os.copy_file_range(fd, copy.fileno(), 100, 0, 0)
        return copy.read()


def appended(fd: int, _: mmap.mmap) -> bytes:
    os.pwritev(fd, [b"end"], 0, os.RWF_APPEND)
    return os.pread(fd, 100, 0)


def offset_after_append(fd: int, _: mmap.mmap) -> int:
    fcntl.fcntl(fd, fcntl.F_SETFL, os.O_APPEND)
    os.write(fd, b"end")
    return os.lseek(fd, 0, os.SEEK_CUR)


splice: Callable[[int, int, int, int], int] = getattr(os, "splice")  # mypy 1.0 does not know it

USES: dict[str, tuple[Use, Callable[[bytes], object]]] = {
    "sendfile": (lambda fd, _: piped(lambda to: os.sendfile(to, fd, 0, 100)), bytes),
    "splice": (lambda fd, _: piped(lambda to: splice(fd, to, 100, 0)), bytes),
    "copy_file_range": (copied, bytes),
    "a private mapping": (lambda _, mapping: mapping[:3], lambda new: new[:3]),
    "SEEK_END": (lambda fd, _: os.lseek(fd, 0, os.SEEK_END), len),
    "RWF_APPEND": (appended, lambda new: new + b"end"),
    "O_APPEND": (offset_after_append, lambda new: len(new) + 3),
}


@contextlib.contextmanager
def granted(kind: str, host: str, fd: int) -> Iterator[None]:
    if kind in ("flock", "lockf"):
        getattr(fcntl, kind)(fd, fcntl.LOCK_EX)
        yield
        getattr(fcntl, kind)(fd, fcntl.LOCK_UN)
    elif kind == "hold":
        with open(f"{host}/locks/turn", "rb"):
            yield
    else:
        name = f"{host}/leases/turn{next(numbers)}@ttl=1h"
        os.close(os.open(name, os.O_WRONLY | os.O_CREAT | os.O_TRUNC))
        yield


def after_grant(kind: str, new: bytes, use: Use, removes: bool = False) -> object:
    """Fills this host's cache, lets the other replace the text but keep the time, and uses the file under a lock."""
    name = f"files/f{next(numbers)}"
    with open(f"{HERE}/{name}", "w+b", buffering=0) as file:
        fd = file.fileno()
        file.write(OLD)
        with granted("hold", THERE, -1), open(f"{THERE}/{name}", "r+b", buffering=0) as other:
            before = os.fstat(fd)
            mapping = mmap.mmap(fd, 0, mmap.MAP_PRIVATE, mmap.PROT_READ)
            assert mapping[:] == OLD
            with granted("flock", THERE, other.fileno()):
                other.write(new)
                other.truncate()
                os.utime(other.fileno(), ns=(before.st_atime_ns, before.st_mtime_ns))
            if removes:
                os.unlink(f"{THERE}/{name}")
        with mapping, granted(kind, HERE, fd):
            return use(fd, mapping)


def main() -> None:
    texts = [b"a new and longer text\n", b"new\n", b"new text\n"]
    cases = [("flock", new, way, False) for new in texts for way in USES]
    for kind in "lockf", "hold", "lease":
        cases += [(kind, texts[1], "RWF_APPEND", False), (kind, texts[2], "a private mapping", False)]
    cases.append(("hold", texts[0], "RWF_APPEND", True))
    wrong = False
    for kind, new, way, removes in cases:
        use, expected = USES[way]
        got = after_grant(kind, new, use, removes)
        if got != expected(new):
            print(f"{way} after {kind}: {got!r}, not {expected(new)!r}")
            wrong = True
    sys.exit(wrong)


main()
