"""Test cases for file locks in which waiters get signals, or the server, the daemon, the machine or the disk fails."""
import os
from signal import SIGALRM, SIGCONT, SIGUSR1, SIGUSR2

from harness import (KINDS, Process, at, escape, events, force, holders, main, overview, put, read, same, shell, story,
                     unless_cluster, until, waiters)

RESTARTS = ("lokt_die", "upgrade")
PRIVATE = "LOKT_UNSHARED" in os.environ  # the test has a mount namespace of its own


@story(*KINDS)
def signals(path, lock):
    holder = Process(path, "flock(EX)")
    killed, timed, a, b = [Process(path).waits(f"{lock}(EX)") for _ in range(4)]
    killed.kill()
    timed.signal(SIGALRM).gets("EINTR")
    for number in SIGUSR1, SIGUSR2:
        a.signal(number).waits()
    a.stop()
    holder.kill()
    b.gets()  # a stopped waiter blocks nobody
    a.signal(SIGCONT).waits()
    b.kill()
    a.gets()
    same([holder.pid, b.pid, a.pid], [line["pid"] for line in events(path, "acquire")])


@story(*KINDS)
def interrupted_waiter_keeps_its_place(path, lock):
    Process(path, "flock(EX)")
    a, b = Process(path).waits(f"{lock}(EX)"), Process(path).waits(f"{lock}(EX)")
    a.signal(SIGALRM).gets("EINTR").start(f"{lock}(EX)").sleeps()
    until(lambda: len(waiters(path)) == 2)  # in a cluster it sleeps before its request is committed
    if not events(path, "deny"):  # on a slow machine the place has expired
        same([a.pid, b.pid], waiters(path))


@story(*KINDS)
def interrupted_waiter_asks_for_another_mode(path, lock):
    holder, a = Process(path, "flock(EX)"), Process(path).waits(f"{lock}(SH)")
    a.signal(SIGALRM).gets("EINTR").does(f"{lock}(SH | NB)", "EAGAIN").start(f"{lock}(EX)").sleeps()
    holder.kill()
    a.gets()
    same(["exclusive"], holders(path, "mode"))


@story("posix", "ofd")
def interrupted_upgrade_keeps_the_lock(path, lock):
    a, b = Process(path, f"{lock}(SH)"), Process(path, f"{lock}(SH)")
    a.waits(f"{lock}(EX)").signal(SIGALRM).gets("EINTR")
    b.does(f"{lock}(UN)").does(f"{lock}(EX | NB)", "EAGAIN").does(f"{lock}(SH | NB)")


@story(*RESTARTS)
def queue_survives(path, restart):
    holder = Process(path + "old", "posix(SH)", "posix(EX)")
    os.rename(at(path + "old"), at(path))
    stopped, timed, *queue = [Process(path).waits(f"{lock}(EX)") for lock in KINDS * 2]
    tokens = holders(path, "token")
    stopped.stop()
    shell(f"{restart}; {restart}")
    same((tokens, ["exclusive"]), (holders(path, "token"), holders(path, "mode")))
    timed.waits().signal(SIGALRM).gets("EINTR")
    for waiter in queue:
        holder.does("close(9)")
        holder = waiter.gets()
    stopped.signal(SIGCONT).waits()
    holder.kill()
    stopped.gets()


def scene(path):
    """Sets up every state of a lock, yields for a restart, and then checks each of them."""
    held = {lock: Process(path + lock, f"{lock}(EX)", f"{lock}(SH)") for lock in KINDS}
    fenced = {lock: Process(path + "f" + lock, f"{lock}(EX)") for lock in KINDS}
    unfenced = Process(path + "u", "flock(EX)")
    for each in *fenced.values(), unfenced:
        force(each.name())
    unfenced.does("flock(UN)")
    both = Process(path + "b", "flock(EX)", "posix(EX)")
    reader, upgrader = Process(path, "flock(SH)"), Process(path, "posix(SH)")
    writer = Process(path).waits("flock(EX)")
    upgrader.waits("posix(EX)")
    deleted, heir = Process(path + "d", "flock(EX)"), Process(path + "d").waits("flock(EX)")
    os.unlink(at(path + "d"))
    Process(path + "d", "flock(EX)")
    put("freezes/" + escape(path + "z"), "1h")
    frozen = Process(path + "z").waits("flock(EX)")
    opening = f"open_as(9, {at('status.json')!r}, os.O_RDONLY)"
    Process(None, opening, "flock(EX)")
    before = snapshot()
    yield
    same(before, snapshot())
    for lock in KINDS:
        held[lock].does(f"{lock}(EX | NB)").does(f"{lock}(UN)")
        same([], holders(path + lock))
        fenced[lock].does("write()", "EIO").does(f"{lock}(UN)").does("write()")
    unfenced.does("write()")
    both.does("flock(UN)")
    Process(path + "b").does("flock(SH | NB)", "EAGAIN")
    Process(None, opening).does("flock(EX | NB)", "EAGAIN")
    for holder, waiter in (reader, upgrader), (upgrader, writer), (deleted, heir):
        holder.kill()
        waiter.gets()
    os.unlink(at("freezes/" + escape(path + "z")))
    frozen.gets()


def snapshot():
    return sorted((each["token"], each["pid"], each["mode"], each["kind"], lock["name"], lock.get("deleted"))
                  for lock in overview()["locks"] for each in lock["holders"])


@story(*RESTARTS)
def states_survive(path, restart):
    for _ in scene(path):
        shell(restart)


@story()
def states_survive_in_a_checkpoint(path):
    if not unless_cluster("It has no start, stop or checkpoint"):
        return
    shell("remount audit_max=128K")
    for _ in scene(path):
        busy, seq = Process(path + "busy"), overview()["log"]["seq"]
        until(lambda: busy.does("any(flock(EX) or flock(UN) for _ in range(50))", "False") and
              f'{{"seq":{seq},' not in read("audit.jsonl"))
        shell("lokt_die")


@story("lokt_kill", "lokt_stop")
def orphans(path, end):
    if not unless_cluster("There are no orphans"):
        return
    shell("remount")
    old = {lock: Process(path + lock, f"{lock}(EX)") for lock in KINDS}
    dead, waiter = Process(path, "flock(EX)"), Process(path).waits("flock(EX)")
    shell(end)
    assert waiter.result() in ("ECONNABORTED", "ENOTCONN", "ESHUTDOWN")
    dead.kill()
    waiter.kill()
    shell("lokt_start; lokt_die")
    Process(path, "flock(EX)")
    new = []
    for lock in KINDS:
        # The handles of the new mount may have the numbers of the old ones.
        Process(path + lock, f"{lock}(UN)").does(f"{lock}(EX | NB)", "EAGAIN").kill()
        same([True], holders(path + lock, "orphan"))
        new.append(Process(path + lock).waits(f"{lock}(EX)"))
    old.pop("flock").ask("close(9)")
    for each in old.values():
        each.kill()
    for each in new:
        each.gets()


@story()
def reboot(path):
    if not PRIVATE or not unless_cluster("There are no orphans if both of the daemon's processes were killed"):
        return
    old = [Process(name, "flock(EX)") for name in (path, "files/kept", "files/fenced")]
    force("files/fenced")
    [token] = holders("files/kept", "token")
    shell("lokt_kill")
    for each in old:
        each.kill()
    shell("boot")
    same([], os.listdir(at("run")))
    for name in path, "files/kept":
        same(["reboot"], [line["reason"] for line in events(name, "auto-prune")])
    Process("files/fenced", "write()", "flock(EX | NB)")
    assert holders("files/fenced", "token")[0] > token


@story()
def full_disk(path):
    if not PRIVATE or not unless_cluster("Locks and files are stored in etcd, not in the state directory"):
        return
    shell("small_disk")
    holder, waiter = Process(path, "flock(EX)"), Process(path).waits("flock(EX)")
    a, reader, closer = Process(path + "a"), Process(path + "r", "posix(SH)"), Process(path + "c", "posix(EX)")
    shell("fill")
    a.does("any(flock(EX) or flock(UN) for _ in range(200))", "EIO").does("flock(EX)", "EIO").why("log")
    reader.does("posix(EX)", "EIO")
    closer.does("close(9)")
    holder.does("flock(UN)")
    same(([], [], ["shared"]), (holders(path), holders(path + "a"), holders(path + "r", "mode")))
    shell('rm "$S/ballast"')
    until(lambda: a.ask("flock(EX)") == "OK")
    if waiter.result() != "OK":
        waiter.does("flock(EX)")
    shell("lokt_die")
    same(([waiter.pid], [], ["shared"]), (holders(path), holders(path + "c"), holders(path + "r", "mode")))


main()
