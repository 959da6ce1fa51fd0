"""Test cases in which processes on the host "m" lose their file locks in an outage of etcd, but keep the files open."""
from collections.abc import Callable
from signal import SIGALRM

from harness import KINDS, Process, T, force, main, overview, shell, story, until

Check = Callable[[], None]


def waiter(path: str, expression: str) -> Process:
    process = Process(path).start(expression)
    process.sleeps()
    return process


def exclusive(path: str, lock: str) -> Check:
    """Waiters from before and after the outage are served in order, once the holder unlocks."""
    holder = Process(path, f"{lock}(EX)")
    first, second, killed, interrupted = (Process(path).waits(f"{lock}(EX)") for _ in range(4))

    def check() -> None:
        rival = Process(path)
        for kind in KINDS:
            rival.does(f"{kind}(EX | NB)", "EAGAIN").does(f"{kind}(SH | NB)", "EAGAIN")
        rival.why(path, f"(pid {holder.pid}) lost this lock")
        rival.does("getlk(SH)", f"EX 0 0 {holder.pid}")
        last = waiter(path, f"{lock}(EX)")
        killed.kill()
        interrupted.signal(SIGALRM).gets("EINTR")
        Process(f"{T}/other/{path}", f"{lock}(EX)", f"{lock}(UN)")
        assert not any(process.has_result() for process in (first, second, last))
        holder.does(f"{lock}(UN)")
        first.gets().does("close(9)")
        second.gets().does("close(9)")
        last.gets()
    return check


def shared(path: str, lock: str) -> Check:
    """Readers come and go. A writer waits until both old readers have ended."""
    parent = Process(path, f"{lock}(SH)")
    child = parent.forks().does(f"{lock}(SH)")

    def check() -> None:
        writer = waiter(path, f"{lock}(EX)")
        Process(path, f"{lock}(SH | NB)", f"{lock}(UN)").does("getlk(SH)", "free")
        parent.kill()
        Process(path).does(f"{lock}(EX | NB)", "EAGAIN")
        child.does("close(9)")
        writer.gets()
    return check


def again(path: str, lock: str) -> Check:
    """The holder takes its lock again, ahead of the waiter."""
    holder, rival = Process(path, f"{lock}(EX)"), Process(path).waits(f"{lock}(EX)")

    def check() -> None:
        holder.does("write()", "EIO").does(f"{lock}(EX | NB)").does("write()")
        rival.waits()
        holder.does(f"{lock}(UN)")
        rival.gets()
    return check


def upgrade(path: str) -> Check:
    """Two old readers do not wait for each other."""
    first, second = Process(path, "flock(SH)"), Process(path, "flock(SH)")

    def check() -> None:
        first.start("flock(EX)").sleeps()
        second.does("flock(EX)").does("flock(UN)")
        first.gets()
    return check


def ended(path: str) -> Check:
    """Locks that ended before the outage keep no process out."""
    Process(path, "flock(EX)", "flock(UN)")
    Process(path, "posix(EX)", "close(os.dup(9))")
    reader = Process(path, "flock(SH)")
    Process(path, "flock(SH)").does("flock(EX | NB)", "EAGAIN")
    reader.does("flock(UN)")
    Process(path, "ofd(EX)")
    force(path)
    Process(path, "flock(EX)", "flock(UN)")

    def check() -> None:
        Process(path, "flock(EX | NB)")
    return check


def outage(path: str) -> None:
    holder = Process(path, "flock(EX)")
    checks = [case(f"{folder}/{case.__name__}-{lock}", lock)
              for case, folder in ((exclusive, "run"), (shared, "files"), (again, "run")) for lock in KINDS]
    checks += [upgrade("run/upgrade"), ended("run/ended")]
    rival = Process(path)
    shell("etcd_pause 0")
    until(lambda: overview()["cluster"]["state"] == "joining")
    rival.does("flock(EX | NB)", "EAGAIN")
    shell("etcd_resume 0 && wait_until 15 serving m")
    rival.does("flock(EX | NB)", "EAGAIN")
    shell('lokt_die && "$LOKTFS" --upgrade "$M" && wait_until 15 serving m')
    rival.does("flock(EX | NB)", "EAGAIN")
    lost = f"pid {holder.pid} lost its lock on {path}"
    shell(f"code 2 why {path} && told '{lost}' && code 0 status && told '{lost}'")
    shell(f"code 0 status {path} && told '{lost}' && told 'in use on this host'")
    for check in checks:
        check()


story()(outage)
main()
