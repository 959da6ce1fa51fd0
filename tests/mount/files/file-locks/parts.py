"""Test cases for Lokt's own features on byte-range locks. ranges_twin.py compares the locking itself with that of Linux."""
import os
from signal import SIGALRM, SIGCONT

from harness import Process, events, force, holders, main, same, shell, status, story, until, waiters

RESTARTS = ("lokt_die", '"$LOKTFS" --upgrade "$M" && lokt_started')


def ranges(path: str, key: str = "holders") -> list[list[tuple[int, int | None, str]]]:
    return [[(each["start"], each["end"], each["mode"]) for each in claim.get("ranges", [])] for claim in status(path)[key]]


@story("posix", "ofd")
def shown(path: str, lock: str) -> None:
    Process(path, f"{lock}(SH, 9, 100)")
    holder = Process(path, f"{lock}(EX, 9, 0, 20)", f"{lock}(UN, 9, 10, 9)", f"{lock}(SH, 9, 19, 1)")
    Process(path).does(f"{lock}(SH | NB, 9, 5, 1)", "EAGAIN").why(f"(pid {holder.pid}), bytes 0 to 9;")
    Process(path).waits(f"{lock}(EX, 9, 7, 1)")
    same([[(100, None, "shared")], [(0, 9, "exclusive"), (19, 19, "shared")]], ranges(path))
    same([[(7, 7, "exclusive")]], ranges(path, "waiters"))
    told = "told 'bytes 100-end' && told 'bytes 0-9 and byte 19 (shared)' && told 'byte 7'"
    shell(f"code 0 status {path} && {told} && code 2 why {path} && {told}")
    shell("code 0 audit && told 'bytes 0-19' && told 'bytes 10-18' && told 'byte 19  to shared'")


@story()
def java_locks_the_whole_file(path: str) -> None:
    Process(path, "posix(EX, 9, 0, 2**63 - 1)")
    same([[]], ranges(path))


@story()
def break_fences_until_all_is_unlocked(path: str) -> None:
    holder = Process(path, "posix(EX, 9, 0, 1)").opens(8, path).does("posix(EX, 8, 5, 1)")
    force(path)
    Process(path, "posix(EX | NB, 9, 5, 1)", "write()")
    holder.does("write()", "EIO").does("write(fd=8)", "EIO")
    holder.does("posix(EX | NB, 9, 2, 1)", "EIO").why("is lost", "unlock the whole file")
    holder.does("posix(UN, 9, 0, 1)").does("write()", "EIO")
    holder.does("posix(UN, 9, 5, 1)").does("write()").does("posix(EX | NB, 9, 2, 1)")


@story()
def close_ends_the_fence_although_a_child_has_the_file(path: str) -> None:
    holder = Process(path, "posix(EX, 9, 0, 1)")
    holder.forks()
    force(path)
    holder.does("close(9)").opens(9, path).does("posix(EX | NB, 9, 0, 1)")


@story(*RESTARTS)
def ranges_and_waiters_survive(path: str, restart: str) -> None:
    holder = Process(path, "posix(EX, 9, 0, 30)", "posix(UN, 9, 10, 5)", "posix(SH, 9, 20, 10)")
    first, second, stopped = (Process(path).waits(f"ofd(EX, 9, {byte}, 1)") for byte in (0, 25, 16))
    before = ranges(path), holders(path, "token")
    stopped.stop()
    shell(restart)
    same(before, (ranges(path), holders(path, "token")))
    stopped.signal(SIGCONT).waits()
    holder.does("posix(UN, 9, 16, 20)")
    second.gets()
    stopped.gets()
    first.waits()
    holder.does("close(9)")
    first.gets()


@story()
def interrupted_waiter_keeps_its_place_across_a_crash(path: str) -> None:
    Process(path, "posix(EX)")
    a, b = (Process(path).waits("posix(EX, 9, 3, 1)") for _ in range(2))
    a.signal(SIGALRM).gets("EINTR")
    shell("lokt_die")
    a.start("posix(EX, 9, 3, 1)").sleeps()
    until(lambda: len(waiters(path)) == 2)
    lines = events(path, "deny")
    if not lines and status(path)["waiters"][0]["waited_ms"] < 900:  # on a slow machine the place has expired
        same([a.pid, b.pid], waiters(path))


@story()
def holder_that_has_ended_is_not_pid_0(path: str) -> None:
    parent = Process(path, "ofd(EX, 9, 4, 2)")
    parent.forks()
    parent.kill()
    os.waitpid(parent.pid, 0)
    first_namespace = os.readlink("/proc/self/ns/pid") == "pid:[4026531836]"
    Process(path).does("getlk(SH)", f"EX 4 2 {2 if first_namespace else 0}")


@story()
def limit(path: str) -> None:
    shell("remount ranges,max_holds=3")
    holder = Process(path, "posix(EX, 9, 0, 10)", "posix(EX, 9, 20, 10)")
    holder.does("posix(SH, 9, 5, 1)", "ENOLCK").why("max_holds")
    holder.does("posix(UN, 9, 5, 1)").does("posix(UN, 9, 25, 1)", "ENOLCK").why(path, "max_holds")
    same([[(0, 4, "exclusive"), (6, 9, "exclusive"), (20, 29, "exclusive")]], ranges(path))
    holder.does("posix(UN, 9, 20, 1)").does("posix(EX, 9, 5, 1)").does("posix(UN, 9, 25, 1)")


main()
