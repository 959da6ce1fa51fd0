"""Test cases for Lokt's own features on a file lock: its name, status, audit log, freezes, breaks and limits."""
import os

from harness import (KINDS, Process, at, escape, events, force, holders, main, overview, put, read, same, shell, status,
                     story, until, waiters)


@story(*KINDS)
def status_and_log(path, lock):
    kind = "flock" if lock == "flock" else "fcntl"
    same(("free", None), (status(path)["state"], status(path)["file"]))
    a = Process(path, f"{lock}(EX)", "write('abc')")
    Process(path).does(f"{lock}(EX | NB)", "EAGAIN").why(path, f"pid {a.pid}")
    same(("abc", path, [kind], []), (read(path), a.name(), holders(path, "kind"), os.listdir(at("locks"))))
    same(["file", 3, os.getuid(), 2, a.pid], [status(path)["file"][key] for key in ("type", "size", "uid", "opens", "pid")])
    a.does(f"{lock}(UN)").does(f"{lock}(SH)").kill()
    lines = events(path, "acquire", "deny", "release", "auto-prune")
    same(["acquire", "deny", "release", "acquire", "auto-prune"], [line["event"] for line in lines])
    same((kind, "held", "killed"), (lines[0]["kind"], lines[1]["reason"], lines[4]["reason"]))


@story()
def follows_the_inode(path):
    os.mkdir(at(path))
    a, b = Process(path + "/a", "flock(EX)"), Process(path + "/a").waits("posix(EX)")
    os.rename(at(path + "/a"), at(path + "/b"))
    same((path + "/b", []), (a.name(), holders(path + "/a")))
    os.rename(at(path), at(path + "x"))
    same(path + "x/b", a.name())
    os.link(at(path + "x/b"), at(path))
    os.symlink(at(path), at(path + "s"))
    for name in path, path + "s":
        Process(name).does("flock(EX | NB)", "EAGAIN")
    same([a.pid], holders(path))
    os.unlink(at(path + "x/b"))
    same(path, a.name())
    force(path)
    b.gets()


@story("unlink", "rename")
def removed(path, how):
    a, b = Process(path, "flock(EX)"), Process(path).waits("flock(EX)")
    put(path + "new", "")
    os.unlink(at(path)) if how == "unlink" else os.rename(at(path + "new"), at(path))
    new = Process(path, "flock(EX | NB)")
    same([new.pid], holders(path))
    locks = {lock["holders"][0]["pid"]: lock for lock in overview()["locks"] if lock["name"] == path}
    same({a.pid: True, new.pid: False}, {pid: lock.get("deleted", False) for pid, lock in locks.items()})
    os.unlink(at(f"locks/{escape(path)}@token={locks[a.pid]['holders'][0]['token']}"))
    b.gets().does("flock(UN)").does("flock(EX)")
    same([new.pid], holders(path))


@story()
def odd_names(path):
    os.makedirs(at(f"{path}/{'d' * 255}/{'e' * 255}"))
    plain = ["a b", "a+b", "a@try", "a@token=1", "a,b", "%2F", "%", "-x", ".x", "x.json", 'q"\\', "a\nb", "é€"]
    long = ["n" * 254 + "1", "n" * 254 + "2", "%" * 255, "€" * 85, "\1" * 255, f"{'d' * 255}/{'e' * 255}/f"]
    names, b = set(), Process(None)
    for file in plain + long:
        a = Process(f"{path}/{file}", "flock(EX | NB)")
        name = a.name()
        names.add(name)
        assert file in long or name == f"{path}/{file}", name
        b.opens(9, f"{path}/{file}").does("flock(EX | NB)", "EAGAIN")
        put("freezes/" + escape(name), "1h")
        assert escape(name) in os.listdir(at("freezes")), name
        force(name)
        b.does("flock(EX | NB)", "EAGAIN")
        os.unlink(at("freezes/" + escape(name)))
        b.does("flock(EX | NB)").does("close(9)")
    same(len(plain + long), len(names))
    a = Process(path + "/\udcff\udcc3", "flock(EX)")  # not UTF-8
    names = a.name()
    shell("lokt_die")
    same((names, [a.pid]), (a.name(), holders(path + "/\udcff\udcc3")))
    assert "corrupt-break" not in read("audit.jsonl")


@story()
def no_path(path):
    a = Process(path)
    for name in "run%2F", "run%2F%2Fx", "run%2F..%2Fx", "%2Frun%2Fx", "other%2Fx":
        a.does(f"open_as(8, {at('freezes/' + name)!r})", "EINVAL")
    for folder in "locks", "leases":
        assert a.ask(f"open_as(8, {at(folder + '/' + escape(path))!r})") != "OK", folder


@story(*KINDS)
def frozen(path, lock):
    for freeze in "freezes/" + escape(path), "freezes/@all":
        put(freeze, "1h")
        try:
            a = Process(path, "write()").does(f"{lock}(SH | NB)", "EAGAIN")
            a.why(path, "frozen")
            a.waits(f"{lock}(EX)")
        finally:
            os.unlink(at(freeze))
        a.gets()
        put(freeze, "30ms")
        a.does("write()").does(f"{lock}(EX | NB)").does(f"{lock}(SH | NB)").does(f"{lock}(UN)").does(f"{lock}(EX)").kill()


@story()
def freeze_stays_with_the_path(path):
    a, b = Process(path, "flock(EX)"), Process(path).waits("flock(EX)")
    put("freezes/" + escape(path), "1h")
    a.does("flock(UN)")
    same([b.pid], waiters(path))
    os.rename(at(path), at(path + "x"))
    b.gets()
    os.rename(at(path + "x"), at(path))
    b.does("flock(UN)").does("flock(EX | NB)", "EAGAIN")


@story(*KINDS)
def fence(path, lock):
    a, b = Process(path), Process(path)
    for end in f"{lock}(UN)", f"{lock}(EX)", f"close(9) or open_as(9, {at(path)!r})":
        a.does(f"{lock}(EX)")
        b.waits(f"{lock}(EX)")
        force(path)
        b.gets().does("os.ftruncate(9, 0)").does("os.pwrite(9, b'new', 0)", "3")
        a.does("os.pwrite(9, b'old', 0)", "EIO").why(path)
        a.does("os.ftruncate(9, 0)", "EIO").does(f"{lock}(EX | NB)", "EAGAIN").does("write()", "EIO")
        for each in a, b:
            each.does("os.pread(9, 9, 0)", "b'new'")
        b.does(f"{lock}(UN)")
        a.does("write()", "EIO").does(end).does("write()")
    same(3, len(events(path, "force-break")))
    assert events(path, "unfence")


@story(3, 4096)
def fenced_write_does_not_reach_the_page_cache(path, size):
    a = Process(path, "flock(EX)", "write('n' * 5000)")
    read(path)  # fills the cache
    force(path)
    a.does(f"os.pwrite(9, b'o' * {size}, 0)", "EIO")
    same({"n"}, set(read(path)))


@story()
def fence_spares_the_next_holders_mapping(path):
    b = Process(path, "write('abc')", "store('b')")
    Process(path, "flock(EX)", "store('a')")
    force(path)
    b.does("flock(EX)").does("store('new')")
    same("new", read(path))


@story(*KINDS)
def lost_holder_cannot_release_the_next(path, lock):
    a, reader = Process(path, f"{lock}(SH)"), Process(path, f"{lock}(SH)")
    force(path)
    reader.does("write()")
    a.forks().does("write()", "EIO").kill()
    a.does("write()", "EIO").does(f"{lock}(UN)").kill()
    same([reader.pid], holders(path))


@story("posix", "ofd")
def broken_while_upgrading(path, lock):
    a, reader = Process(path, f"{lock}(SH)"), Process(path, "flock(SH)")
    tokens = holders(path, "token")
    a.waits(f"{lock}(EX)")
    force(path)
    reader.kill()
    a.gets().does("write()")
    assert holders(path, "token")[0] > max(tokens)


@story(*KINDS)
def other_files(path, lock):
    for _ in range(2):
        Process("locks/x@shared,ttl=1h", f"{lock}(EX | NB)", f"{lock}(UN)", f"{lock}(EX)")
    same(["open", "open"], holders("x", "kind"))
    put("leases/l", "1h")
    put("freezes/@all", "1h")
    try:
        for file, name in ("status.json", "./status.json"), ("leases/l", "leases/l"), ("audit.jsonl", "./audit.jsonl"):
            opening = f"open_as(9, {at(file)!r}, os.O_RDONLY)"
            a, b = Process(None, opening, f"{lock}(SH | NB)"), Process(None, opening)
            same(name, a.name())
            b.does("flock(EX | NB)", "EAGAIN").waits("flock(EX)")
            a.does("close(9)")
            b.gets()
    finally:
        os.unlink(at("freezes/@all"))
        os.unlink(at("leases/l"))


@story()
def other_users(path):
    if os.getuid() != 0:
        return
    shell("remount allow_other")
    ada, bob = Process(path, "flock(EX)", uid=61001), Process(path, uid=61002)
    same([61001], holders(path, "uid"))
    hold = at(f"locks/{escape(path)}@token={holders(path, 'token')[0]}")
    bob.does(f"os.unlink({hold!r})", "EPERM").waits("flock(EX)")
    ada.kill()
    bob.gets()


@story()
def mount_defaults_do_not_apply(path):
    shell("remount ttl=20ms,timeout=20ms")
    a, b = Process(path, "flock(EX)"), Process(path).waits("posix(EX)")
    until(lambda: status(path)["waiters"][0]["waited_ms"] > 60)
    same([a.pid], holders(path))
    a.kill()
    b.gets()


@story()
def limits(path):
    shell("remount max_holds=3,max_waiters=1")
    a, b = Process(path, "flock(EX)"), Process(path).waits("flock(EX)")
    Process(path).does("flock(EX)", "ENOLCK").why("max_waiters")
    a.does("flock(UN)")
    b.gets().opens(8, path + "b").does("posix(SH, 8)").opens(7, path + "c").does("ofd(EX, 7)")
    a.opens(8, path + "d").does("flock(EX, 8)", "ENOLCK").why("max_holds")
    b.does("posix(EX, 8)").does("flock(SH)").does("flock(UN)")  # a conversion needs no room
    a.does("flock(EX, 8)")


main()
