"""Test cases for the system calls that lock files: the queue, conversions between shared and exclusive, and whether each
kind of lock belongs to the open file or to the process."""
import os

import twin
from harness import KINDS, Process, at, events, holders, main, same, status, story, unless_cluster, until, waiters


@story(*KINDS, on_disk=True)
def modes(path, lock):
    a, b, c = Process(path, f"{lock}(UN)", f"{lock}(EX)", f"{lock}(EX)"), Process(path), Process(path)
    b.does(f"{lock}(UN)").does(f"{lock}(EX | NB)", "EAGAIN").does(f"{lock}(SH | NB)", "EAGAIN")
    b.does("write()").does("os.pread(9, 9, 0)", "b'x'")  # locks are advisory
    a.does(f"{lock}(UN)").does(f"{lock}(SH)")
    b.does(f"{lock}(SH | NB)")
    a.does("close(9)")
    c.does(f"{lock}(EX | NB)", "EAGAIN")
    b.kill()
    c.does(f"{lock}(EX | NB)")


@story(("flock",), ("posix",), ("ofd",), ("posix", "ofd"))
def as_linux(path, kinds):
    twin.compare(path, kinds, int(os.environ.get("LOKT_SEED", 1)), int(os.environ.get("LOKT_STEPS", 300)))


@story(on_disk=True)
def lockf(path):
    a, b = Process(path, "os.lockf(9, os.F_LOCK, 0)", "os.lockf(9, os.F_TEST, 0)"), Process(path)
    b.does("os.lockf(9, os.F_TLOCK, 0)", "EAGAIN").does("os.lockf(9, os.F_TEST, 0)", "EACCES")
    a.does("os.lockf(9, os.F_ULOCK, 0)")
    b.does("os.lockf(9, os.F_TLOCK, 0)")


@story(on_disk=True)
def getlk(path):
    a, b = Process(path, "posix(SH)"), Process(path)
    a.does("getlk(EX)", "free")
    b.does("getlk(SH)", "free").does("getlk(EX)", f"SH 0 0 {a.pid}")
    a.does("posix(EX)")
    b.does("getlk(SH)", f"EX 0 0 {a.pid}")


@story("flock", "ofd", on_disk=True)
def open_file_owns(path, lock):
    a, other = Process(path, f"{lock}(EX)"), Process(path)
    a.opens(8, path).does(f"{lock}(EX | NB, 8)", "EAGAIN").does("close(8)")
    child = a.does("dup2(9, 7)", "7").does("close(9)").forks().does(f"{lock}(EX | NB, 7)")
    a.kill()
    other.does(f"{lock}(EX | NB)", "EAGAIN")
    child.forks().does(f"{lock}(UN, 7)")
    other.does(f"{lock}(EX | NB)")


@story(on_disk=True)
def process_owns(path):
    a, other = Process(None).opens(7, path).opens(9, path).does("posix(EX)"), Process(path)
    a.opens(8, path).does("posix(EX | NB, 8)")
    a.forks().does("posix(EX | NB)", "EAGAIN").does("posix(UN)").kill()
    other.does("posix(EX | NB)", "EAGAIN")
    a.does("close(7)")  # this descriptor was opened before the lock, and never locked
    other.does("posix(EX | NB)").forks()
    other.kill()
    a.does("posix(EX | NB)")


@story(on_disk=True)
def folders_and_read_only_files(path):
    Process(path)
    for each in path, os.path.dirname(path):
        opening = f"open_as(9, {at(each)!r}, os.O_RDONLY)"
        Process(None, opening, "flock(EX)")
        Process(None, opening).does("flock(EX | NB)", "EAGAIN")


@story("posix", "ofd")
def flock_and_fcntl(path, lock):
    a, b = Process(path, "flock(EX)"), Process(path)
    b.does(f"{lock}(SH | NB)", "EAGAIN").does("getlk(SH)", f"EX 0 0 {a.pid}").waits("flock(EX)")
    a.does(f"{lock}(EX)").does("flock(UN)")  # both kinds through one open file
    same([b.pid], waiters(path))
    a.does("flock(EX | NB)").does(f"{lock}(UN)")
    same([b.pid], waiters(path))
    a.does("flock(UN)")
    b.gets()


@story()
def one_fair_queue(path):
    holder = Process(path, "flock(EX)")
    queue = [Process(path).waits(f"{lock}(EX)") for lock in KINDS * 2]
    while queue:
        same([each.pid for each in queue], waiters(path))
        holder.does("close(9)")
        holder = queue.pop(0).gets()
        same([holder.pid], holders(path))
    tokens = [line["token"] for line in events(path, "acquire")]
    same((7, sorted(set(tokens))), (len(tokens), tokens))


@story(*KINDS)
def readers_do_not_starve_a_writer(path, lock):
    first, writer = Process(path, f"{lock}(SH)"), Process(path).waits(f"{lock}(EX)")
    readers = [Process(path).does(f"{lock}(SH | NB)", "EAGAIN").waits(f"{lock}(SH)") for _ in range(2)]
    first.does(f"{lock}(UN)")
    writer.gets().does(f"{lock}(UN)")
    same([each.gets().pid for each in readers], holders(path))


@story(*KINDS)
def nested_readers(path, lock):
    outer, writer = Process(path, f"{lock}(SH)"), Process(path).waits(f"{lock}(EX)")
    inner = outer.forks().does("close(9)").forks().opens(9, path).does(f"{lock}(SH)")
    outer.opens(8, path).does(f"{lock}(SH | NB, 8)").kill()
    same([inner.pid], holders(path))
    inner.kill()
    writer.gets()


@story(*KINDS)
def conversion_keeps_the_token(path, lock):
    a = Process(path, f"{lock}(SH)")
    [token] = holders(path, "token")
    a.does(f"{lock}(EX | NB)")
    same(["exclusive"], holders(path, "mode"))
    reader, writer = Process(path).waits(f"{lock}(SH)"), Process(path).waits(f"{lock}(EX)")
    a.does(f"{lock}(SH)")
    reader.gets().kill()
    same(([token], ["shared"], [writer.pid]), (holders(path, "token"), holders(path, "mode"), waiters(path)))
    same([token, token], [line["token"] for line in events(path, "convert")])


@story()
def flock_upgrade_drops_the_lock(path):
    a, b = Process(path, "flock(SH)"), Process(path, "flock(SH)")
    a.waits("flock(EX)")
    same([b.pid], holders(path))
    b.does("flock(UN)")
    a.gets()


@story("posix", "ofd")
def fcntl_upgrade_goes_first(path, lock):
    a, b = Process(path, f"{lock}(SH)"), Process(path, f"{lock}(SH)")
    tokens, writer = holders(path, "token"), Process(path).waits("flock(EX)")
    a.does(f"{lock}(EX | NB)", "EAGAIN").waits(f"{lock}(EX)")
    same((tokens, [a.pid, writer.pid]), (holders(path, "token"), waiters(path)))
    b.kill()
    a.gets()
    same((tokens[:1], ["exclusive"]), (holders(path, "token"), holders(path, "mode")))
    a.does(f"{lock}(UN)")
    writer.gets()


@story(*KINDS)
def one_owner_waits_twice(path, lock):
    holder, a = Process(path, "flock(EX)"), Process(path, f"thread('{lock}(EX)')").waits()
    a.does(f"thread('{lock}(EX)')")
    until(lambda: a.places() == 2)
    other = Process(path).waits("flock(EX)")
    holder.kill()
    a.does("join()").does("join()").does(f"{lock}(UN)")
    other.gets()


@story(*KINDS)
def unlock_and_close_do_not_end_a_wait(path, lock):
    holder, a = Process(path, "flock(EX)"), Process(path, f"thread('{lock}(EX)')").waits()
    a.does(f"{lock}(UN)").opens(8, path).does("close(8)")
    holder.kill()
    a.does("join()")
    same([a.pid], holders(path))


@story(*KINDS)
def closed_while_waiting(path, lock):
    holder, a = Process(path, "flock(EX)"), Process(path, f"thread('{lock}(EX)')").waits()
    a.does("close(9)")
    holder.does("flock(UN)")
    a.does("join()", "EBADF" if lock == "posix" else "OK")
    holder.does("flock(EX | NB)")


@story("posix", "ofd")
def unlocked_while_upgrading(path, lock):
    reader, a = Process(path, "flock(SH)"), Process(path, f"{lock}(SH)", f"thread('{lock}(EX)')").waits()
    a.does(f"{lock}(UN)")
    reader.kill()
    a.does("join()")
    same(["exclusive"], holders(path, "mode"))


def one_is_refused(a, b):
    until(lambda: a.has_result() or b.has_result())
    loser, winner = (a, b) if a.has_result() else (b, a)
    loser.gets("EDEADLK").why("deadlock")
    loser.kill()
    winner.gets()


@story()
def deadlocks(path):
    def crossed(lock, x, y):
        a, b = Process(x, f"{lock}(EX)").opens(8, y), Process(y, f"{lock}(EX)").opens(8, x)
        return a.waits(f"{lock}(EX, 8)"), b.start(f"{lock}(EX, 8)")

    a, b = crossed("flock", path + "a", path + "b")
    b.waits()
    # This child has a descriptor of its parent's file but no claim, so it is in no deadlock.
    child = Process(path + "c", "posix(EX)").forks().waits("posix(EX)")
    one_is_refused(*crossed("posix", path + "x", path + "y"))
    one_is_refused(*[each.start("posix(EX)") for each in (Process(path, "posix(SH)"), Process(path, "posix(SH)"))])
    child.waits()
    a.waits().kill()
    b.gets()


@story()
def deadlock_through_one_descriptor(path):
    parent = Process(path)
    one_is_refused(*[each.start("posix(EX)") for each in [parent.forks().does("posix(SH)") for _ in "ab"]])


def outlasts_the_check(path):
    """Returns after the daemon has found a later deadlock, so it has checked all who wait now."""
    one_is_refused(*[each.start("posix(EX)") for each in [Process(path + "later", "posix(SH)") for _ in "ab"]])


@story("ofd", "flock")
def no_deadlock_while_a_worker_can_unlock(path, lock):
    a, b = Process(path + "a", f"{lock}(EX)"), Process(path + "b", f"{lock}(EX)")
    worker = a.forks()
    a.opens(8, path + "b").waits("ofd(EX, 8)")
    b.opens(8, path + "a").waits("ofd(EX, 8)")
    outlasts_the_check(path)
    worker.does(f"{lock}(UN)")
    b.gets().kill()
    a.gets()


@story()
def no_deadlock_of_upgrading_descriptions(path):
    if os.geteuid() != 0:  # the daemon may lack the right to trace its clients
        return
    a, b = Process(path, "ofd(SH)"), Process(path, "ofd(SH)")
    worker = a.forks()
    a.waits("ofd(EX)")
    b.waits("ofd(EX)")
    outlasts_the_check(path)
    worker.does("ofd(UN)")
    b.gets().kill()
    a.gets()


@story((2, 1), (3, 1), (2, 2), (3, 2))
def deadlock_of_ranges(path, shape):
    """Each process holds one byte and waits for that of the next. The chain is no deadlock until the last closes it."""
    count, files = shape
    if not unless_cluster("A part of a file can be locked only with -o ranges."):
        return

    def byte(i):
        return f"posix(EX, {9 - i % count % files}, {i % count}, 1)"

    ring = [Process(path).opens(8, path + "b").does(byte(i)) for i in range(count)]
    bystander = Process(path, "posix(EX, 9, 100, 1)").waits(byte(0))
    for i in range(count - 1):
        ring[i].waits(byte(i + 1))
    outlasts_the_check(path)
    assert not any(each.has_result() for each in ring + [bystander])
    ring[-1].start(byte(0))
    until(lambda: any(each.has_result() for each in ring))
    [loser] = [each for each in ring if each.has_result()]
    loser.gets("EDEADLK")
    bystander.waits().kill()
    loser.kill()
    ring[ring.index(loser) - 1].gets()


@story()
def deadlock_with_a_name(path):
    a, b = Process(path, "posix(EX)"), Process(path).opens(8, "locks/crossed@ttl=1h")
    one_is_refused(b.waits("posix(EX)"), a.start(f"open_as(8, {at('locks/crossed@timeout=none')!r})"))


@story()
def helper_locks_for_the_shell(path):
    shell = Process(path)
    shell.forks().does("flock(EX)").kill()
    same((shell.pid, "alive"), (status(path)["holder"]["pid"], status(path)["holder"]["pid_status"]))


main()
