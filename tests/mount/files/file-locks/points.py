"""Test cases for file locks that crash the server at each write to its log, each request and each reply. See dying.c of the harness."""
import itertools
import os
from signal import SIGUSR1, SIGUSR2

import twin
from harness import KINDS, Process, T, at, events, force, holders, main, overview, read, same, shell, story, unless_cluster, until

POINTS = ("a b", "a h", "a a", "r b", "r a", "q b")


def crashes():
    return overview()["daemon"]["restarts"]


def disarm():
    """Cancels the planned crash. Returns false if it has not happened."""
    happened = read(T + "/dying").split()[2] == "00000"
    shell("dying x b 0")
    return happened


def await_crash():
    """Waits for the planned crash. A host of a cluster appends to its log only after it has replied."""
    until(lambda: read(T + "/dying").split()[2] == "00000")


def catch_up():
    """Waits until the status and the log show all earlier closes. A cluster has to commit them first."""
    folder = os.open(at("run"), os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


def without_withdrawn(lines):
    """Leaves out each grant that is released in the next line."""
    withdrawn = {first["token"] for first, second in zip(lines, lines[1:])
                 if (first["event"], second["event"]) == ("acquire", "release") and first["token"] == second["token"]}
    return [line for line in lines if line["token"] not in withdrawn]


@story(*POINTS)
def counting(path, point):
    processes, before = [Process(path) for _ in KINDS], crashes()
    shell(f"dying {point} 1 {7 if point[0] == 'a' else 15}")
    for process, lock in zip(processes, KINDS):
        process.start(f"count({lock}, {at(path)!r}, {T + '/inside'!r}, 6)")
    # The signals end, since on a slow machine they alone could fill each server's short life.
    signals = itertools.chain([SIGUSR1, SIGUSR2] * 1500, itertools.repeat(0))
    until(lambda: all([process.signal(next(signals)).has_result() for process in processes]), 10)  # a hundred restarts
    for process in processes:
        process.gets()
    disarm()
    catch_up()
    assert crashes() > before
    same("18", read(path))
    lines = events(path, "acquire", "convert", "release", "auto-prune")
    if not unless_cluster("If a signal interrupts a waiter just as it gets the lock, the grant is revoked"):
        lines = without_withdrawn(lines)
    same(["acquire", "convert", "release"] * 18, [line["event"].replace("auto-prune", "release") for line in lines])
    same(18, len({line["token"] for line in lines}))


def steps(a, b, lock):
    """One request of each sort, with its result."""
    a.does(f"{lock}(SH | NB)").does(f"{lock}(EX)")
    b.does(f"{lock}(EX | NB)", "EAGAIN").start(f"{lock}(EX)").sleeps()
    a.does(f"{lock}(UN)")
    b.gets().does("close(9)")


@story(*POINTS)
def each_point(path, point):
    """LOKT_POINTS=1 tries each kind of lock at each point. Otherwise the kinds take turns."""
    a, b = Process(path), Process(None)
    rounds = 0
    each_appends = point[0] != "a" or os.environ.get("LOKT_BACKEND") != "cluster"  # there a thread appends many lines at once
    for number in itertools.count(1):
        for lock in KINDS if "LOKT_POINTS" in os.environ else [KINDS[(number + POINTS.index(point)) % 3]]:
            b.opens(9, path)
            shell(f"dying {point} {number}")
            steps(a, b, lock)
            os.statvfs(at(path))  # close(2) does not wait for the server
            if number == 1:
                await_crash()
            happened = disarm()
            catch_up()
            rounds += 1
            same(([], 2 * rounds), (holders(path), len(events(path, "acquire"))), f"{lock} at {number}")
        if not happened:
            break
    assert number > 3 or not each_appends


@story("a b", "a h", "a a")
def fence(path, point):
    a, b = Process(path, "flock(EX)"), Process(path).waits("posix(EX)")
    shell(f"dying {point} 1")
    force(path)
    b.gets()
    a.does("write()", "EIO")
    await_crash()
    shell(f"dying {point} 1")
    a.does("flock(UN)").does("write()")
    await_crash()
    same(["force-break", "unfence"], [line["event"] for line in events(path, "force-break", "unfence")])


@story()
def fenced_truncation(path):
    """The next server still knows the descriptor of an ftruncate(2)."""
    a = Process(path, "flock(EX)", "write()")
    force(path)
    for number in 1, 2:  # the kernel may first ask for an attribute
        shell(f"dying r b {number}")
        a.does("os.ftruncate(9, 0)", "EIO")
        disarm()
    same("x", read(path))


@story(("flock",), ("posix",), ("ofd",))
def as_linux(path, kinds):
    shell("dying x a 5 19")
    twin.compare(path, kinds, int(os.environ.get("LOKT_SEED", 2)), int(os.environ.get("LOKT_STEPS", 100)))
    disarm()


@story(*KINDS)
def no_resend(path, lock):
    """No call fails, although the kernel resends nothing."""
    shell("remount no_resend")
    a = Process(None)
    for point, release in itertools.product(("a b", "a a"), (f"{lock}(UN)", "close(9)")):
        a.ask("close(9)")
        a.opens(9, path)
        shell(f"dying {point} 1")
        a.does(f"{lock}(EX)")
        await_crash()
        catch_up()
        same([a.pid], holders(path), f"at {point}")
        shell(f"dying {point} 1")
        a.does(release).ask("os.statvfs(os.environ['T'] + '/m')")
        await_crash()
        catch_up()
        same([], holders(path), f"{release} at {point}")


@story()
def no_resend_repeats_no_release(path):
    """The server crashes in a batch in which it has answered a close, and then a lock of the same owner."""
    shell("remount no_resend")
    a = Process(path)
    for _ in range(int(os.environ.get("LOKT_STEPS", 10))):
        # Both requests share a batch if the client preempts the server.
        server = overview()["daemon"]["pid"]
        for pid in a.pid, server:
            os.sched_setaffinity(pid, [min(os.sched_getaffinity(0))])
        os.setpriority(os.PRIO_PROCESS, server, min(19, os.nice(0) + 3))
        a.does("posix(UN)")
        os.statvfs(at(path))
        shell("dying r a 2")
        a.does("close(os.dup(9)) or posix(EX)")
        await_crash()
        catch_up()
        same([a.pid], holders(path))


main()
