"""removed.py READER REMOVER: checks that a file which is removed through the mount REMOVER stays usable for a process that
has already resolved its path in the mount READER. An O_PATH descriptor prolongs the moment between the lookup and the next
request."""
import errno
import fcntl
import json
import os
import signal
import sys
import time
from collections.abc import Callable

reader, remover = sys.argv[1:]


def catch_up() -> None:
    """Lets both hosts commit, until a removed file has left the cluster's state."""
    for mount in (remover, reader) * 3:
        open(f"{mount}/locks/catch-up").close()


def crash() -> None:
    with open(f"{reader}/status.json") as status:
        server = json.load(status)["daemon"]["pid"]
    os.kill(server, signal.SIGKILL)
    while os.path.exists(f"/proc/{server}"):
        time.sleep(0.01)
    catch_up()


def look(fd: int) -> tuple[int, ...]:
    st = os.fstat(fd)
    return st.st_mode, st.st_ino, st.st_uid, st.st_size, st.st_mtime_ns


def put(path: str, data: bytes) -> None:
    with open(f"{remover}/{path}", "wb") as file:
        file.write(data)


def resolve(path: str) -> int:
    catch_up()
    return os.open(f"{reader}/{path}", os.O_PATH | os.O_NOFOLLOW)


def reopen(fd: int, flags: int) -> int:
    return os.open(f"/proc/self/fd/{fd}", flags)


def fails(error: int, call: Callable[[], object]) -> bool:
    try:
        call()
    except OSError as raised:
        return raised.errno == error
    return False


def attributes_stay(top: str) -> None:
    os.mkdir(f"{remover}/{top}/folder", 0o700)
    os.symlink("target", f"{remover}/{top}/link")
    put(f"{top}/file", b"123")
    fds = [resolve(f"{top}/{name}") for name in ("folder", "link", "file")]
    before = [look(fd) for fd in fds]
    os.rmdir(f"{remover}/{top}/folder")
    os.unlink(f"{remover}/{top}/link")
    os.unlink(f"{remover}/{top}/file")
    catch_up()
    assert [look(fd) for fd in fds] == before
    assert [os.fstat(fd).st_nlink for fd in fds] == [0, 0, 0]
    assert os.readlink("", dir_fd=fds[1]) == "target"
    assert fails(errno.ENOENT, lambda: os.mkdir("inner", dir_fd=fds[0]))
    os.utime(f"/proc/self/fd/{fds[0]}", (5, 7))
    assert os.fstat(fds[0]).st_mtime == 7
    os.truncate(f"/proc/self/fd/{fds[2]}", 2)
    with open(f"/proc/self/fd/{fds[2]}") as file:
        assert file.read() == "12"
    for fd in fds:
        os.close(fd)


def replaced_file_opens(top: str) -> None:
    old = os.urandom(40000)
    put(f"{top}/state", old)
    path = resolve(f"{top}/state")
    put(f"{top}/new", b"new")
    os.rename(f"{remover}/{top}/new", f"{remover}/{top}/state")
    closed = resolve(f"{top}/state")
    os.unlink(f"{remover}/{top}/state")
    catch_up()
    fd, other = reopen(path, os.O_RDWR | os.O_APPEND), reopen(path, os.O_RDONLY)
    fcntl.flock(fd, fcntl.LOCK_EX)
    os.write(fd, b"more")
    os.fchmod(fd, 0o600)
    assert fails(errno.EFBIG, lambda: os.ftruncate(fd, 1 << 30))
    before = look(fd)
    crash()
    assert os.read(other, 50000) == old + b"more" and look(other) == before
    assert fails(errno.EAGAIN, lambda: fcntl.flock(other, fcntl.LOCK_EX | fcntl.LOCK_NB))
    # The new server may not know a removed file that was not open, but it invents no attributes.
    assert fails(errno.ESTALE, lambda: os.fstat(closed)) or os.fstat(closed).st_size == 3
    for each in path, closed, fd, other:
        os.close(each)


def lookups_outlive_the_server() -> None:
    os.mkdir(f"{remover}/run/early")
    fd = resolve("run/early")
    before = look(fd)
    crash()
    os.rmdir(f"{remover}/run/early")
    catch_up()
    assert look(fd) == before


for root in "run", "files":
    attributes_stay(root)
replaced_file_opens("run")
lookups_outlive_the_server()
