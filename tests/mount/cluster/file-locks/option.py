"""Test cases for a cluster in which the host "m" has the mount option `ranges` (byte-range locks), and the host "other"
does not."""
import os

from harness import Process, T, main, overview, same, shell, status, story, until


@story()
def ranges_or_mappings(path: str) -> None:
    here, there = Process(path, "write()"), Process(f"{T}/other/{path}")
    there.does("posix(EX, 9, 0, 1)", "ENOLCK")
    assert "-o ranges" in there.ask(f"open('{T}/other/why').read()")
    there.does("posix(EX)").does("posix(UN, 9, 0, 1)")
    first_namespace = os.readlink("/proc/self/ns/pid") == "pid:[4026531836]"
    here.does("posix(EX | NB, 9, 0, 1)", "EAGAIN").does("getlk(SH)", f"EX 0 0 {2 if first_namespace else 0}")
    there.does("posix(UN)")
    here.does("ofd(EX | NB, 9, 3, 2)").does("store('y')", "ENODEV")
    there.does("posix(SH | NB)", "EAGAIN").does("getlk(SH)[:6]", "EX 3 2").does("getlk(SH, start=5)", "free")
    if [int(number) for number in os.uname().release.split(".")[:2]] >= [6, 6]:
        there.does("store('y')")
    shell('"$LOKTFS" --upgrade "$M" && lokt_started && wait_until 15 serving m')
    Process(path).does("store('y')", "ENODEV").does("posix(EX | NB, 9, 4, 1)", "EAGAIN").does("posix(EX | NB, 9, 5, 1)")


@story()
def lost_ranges(path: str) -> None:
    """Lost ranges keep local rivals from their bytes only, and fence their owner until it has unlocked them all."""
    holder = Process(path, "posix(EX, 9, 0, 10)", "posix(EX, 9, 10, 10)", "posix(UN, 9, 5, 5)")
    holder.opens(8, path).does("posix(SH, 8, 30, 1)").does("write(fd=8)")
    shell("etcd_pause 0")
    until(lambda: overview()["cluster"]["state"] == "joining")
    shell("etcd_resume 0 && wait_until 15 serving m && lokt_die && wait_until 15 serving m")
    same([(0, 4), (10, 19), (30, 30)],
         sorted((each["start"], each["end"]) for lock in status(path)["lost_locks"] for each in lock["ranges"]))
    shell(f"code 0 status {path} && told 'lost its lock on bytes 10-19 of {path}'")
    rival = Process(path, "posix(EX | NB, 9, 5, 5)", "posix(SH | NB, 9, 30, 1)")
    rival.does("posix(SH | NB, 9, 19, 5)", "EAGAIN").does("getlk(SH, start=8)", f"EX 10 10 {holder.pid}")
    rival.start("posix(EX, 9, 12, 1)").sleeps()
    holder.does("write()", "EIO").does("write(fd=8)", "EIO").does("posix(EX | NB, 9, 40, 1)", "EIO").why("is lost")
    assert not rival.has_result()
    holder.does("posix(UN, 9, 12, 1)").does("write()", "EIO").does("posix(EX | NB)", "EIO")
    rival.gets().does("posix(SH | NB, 9, 13, 1)", "EAGAIN")
    holder.does("posix(UN, 9, 0, 31)").does("write()").does("posix(EX | NB, 9, 40, 1)")


main()
