#!/usr/bin/env python3
"""A pool of named devices, which may come and go while jobs run and wait.

Each device is a declared lock, POOL.DEVICE. The lock POOL is only the queue.

    lokt declare gpu.4 --everyone          adds a device, and --remove retires it
    lokt freeze gpu.4 7d --reason fan      takes it out for a while
    devices.py gpu 2 -- ./train.sh         runs on two devices, which it finds in DEVICES, as in 4,7
    devices.py gpu drain -- ./upgrade.sh   runs alone, after the jobs that came before

The job must pass DEVICES on itself, as in CUDA_VISIBLE_DEVICES=${DEVICES:?}, or it could use any card. It keeps its
devices until it ends, even if you freeze or remove one. The lock POOL must not have slots: if you have declared it with
some, run `lokt declare POOL --slots none` while it is idle. Set LOKT_MOUNT if your mount is not /mnt/lokt.

A job that calls this script again on the same pool may wait forever. The names of one job's devices must fit into 255
bytes together, so keep them short.
"""
import json
import os
import re
import signal
import socket
import subprocess
import sys
import time
from typing import Any, NoReturn

MOUNT = os.environ.setdefault("LOKT_MOUNT", "/mnt/lokt")
USAGE = "usage: devices.py POOL COUNT|drain [--max-time DUR] [--reason TEXT] -- COMMAND..."
POLL_SECONDS = 0.2
ATTEMPTS = 10  # a start fails if an admin freezes the device, or the daemon stops, at that very moment


def fail(code: int, message: str) -> NoReturn:
    print(f"devices.py: {message}", file=sys.stderr)
    sys.exit(code)


def status(name: str) -> Any:
    with open(f"{MOUNT}/status/{name}.json", "rb") as file:
        return json.load(file)


def devices_in(folder: str, pool: str) -> list[str]:
    names = (file.partition("@")[0] for file in os.listdir(f"{MOUNT}/{folder}"))
    return sorted(name for name in names if name.startswith(pool + ".") and not name.endswith("*"))


def is_in_service(device: Any) -> bool:
    """Returns true if the device is declared, this user may take it, and it is not frozen."""
    declared = device.get("declared")
    return bool(declared) and declared.get("role") != "stranger" and not device["freeze"]


def free_devices(pool: str, count: int) -> list[str]:
    """Returns the free devices. Exits if too few are in service now, since the job would block the queue."""
    try:
        devices = [device for device in map(status, devices_in("declared", pool)) if is_in_service(device)]
        if status(pool)["freeze"]:
            return []
    except (OSError, ValueError):  # the daemon is restarting
        return []
    if len(devices) < count:
        fail(2, f"the job needs {count} of {pool}, which has {len(devices)} in service; see lokt declare and lokt status")
    return [device["name"] for device in devices if device["state"] == "free"]


class Turn:
    """The first place in the queue. A child process holds it until its input is closed."""

    def __init__(self, pool: str) -> None:
        self.pool = pool
        self.holder = subprocess.Popen(["lokt", "guard", pool, "-x", "-q", "--wait", "--ttl", "1m", "--",
                                        "sh", "-c", "echo $LOKT_TOKEN; cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert self.holder.stdout
        self.token = int(self.holder.stdout.readline() or 0)
        if not self.token:
            fail(self.holder.wait(), f"cannot wait in the queue of {pool}; see lokt why {pool}")

    def is_held(self) -> bool:
        try:
            return any(holder["token"] == self.token for holder in status(self.pool)["holders"])
        except (OSError, ValueError):
            return False

    def end(self) -> None:
        self.holder.communicate()


def start(turn: Turn, names: list[str], flags: list[str], command: list[str]) -> "tuple[subprocess.Popen[bytes], bool]":
    """Starts guard on these devices. Also returns whether the job has begun.

    The job reports that it has the devices, and waits for an answer. It must not begin if the turn was lost, as during
    a Ctrl-Z, since a drain may be running then.
    """
    ours, theirs = socket.socketpair()
    theirs.set_inheritable(True)
    fd = theirs.fileno()
    report = ["bash", "-c", f'echo >&{fd} && read -u {fd} && exec "$@" {fd}>&-', "devices.py"]
    devices = ",".join(name.removeprefix(turn.pool + ".") for name in names)
    guard = subprocess.Popen(["lokt", "guard", "+".join(names), "--try", *flags, "--", *report, *command],
                             close_fds=False, env={**os.environ, "DEVICES": devices})
    theirs.close()
    with ours:
        if not ours.recv(1) or not turn.is_held():
            return guard, False
        ours.send(b"\n")
        return guard, True


def run(pool: str, count: int, flags: list[str], command: list[str]) -> int:
    turn = Turn(pool)
    for _ in range(ATTEMPTS):
        while len(free := free_devices(pool, count)) < count:
            time.sleep(POLL_SECONDS)
            if turn.holder.poll() is not None:
                turn = Turn(pool)
        guard, started = start(turn, free[:count], flags, command)
        if started or guard.wait() == os.EX_USAGE:
            break
        if not turn.is_held():
            turn.end()
            turn = Turn(pool)
    for passed_on in signal.SIGTERM, signal.SIGHUP, signal.SIGUSR1, signal.SIGUSR2:
        signal.signal(passed_on, lambda number, _: guard.send_signal(number))
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # Ctrl-C reaches the job by itself
    turn.end()
    code = guard.wait()
    return code if code >= 0 else 128 - code


def drain(pool: str, flags: list[str], command: list[str]) -> NoReturn:
    """Takes the lock of the queue. An inner guard gets the flags, so that --max-time leaves out the wait."""
    reason = dict(zip(flags[::2], flags[1::2])).get("--reason", "drain")
    job = ["lokt", "guard", pool, "--reenter", *flags, "--", *command]
    os.execvp("lokt", ["lokt", "guard", pool, "-x", "--reason", reason, "--", sys.executable, __file__, "--when-idle", pool, *job])


def run_when_idle(pool: str, *command: str) -> NoReturn:
    """The second half of a drain, under the lock of the queue. A retired device may still have a job too."""
    in_use = devices_in("locks", pool)
    if not in_use and not devices_in("declared", pool):
        fail(2, f"cannot drain {pool}: it has no devices; see lokt declare")
    for name in in_use:
        if subprocess.call(["lokt", "wait", name]) != 0:
            fail(1, f"cannot tell whether {name} is idle; repeat the drain")
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # Python ignores it, and the job would inherit that
    os.execvp(command[0], command)


def main(words: list[str]) -> int:
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    if words[:1] == ["--when-idle"]:
        run_when_idle(*words[1:])
    if "--" not in words[2:-1]:
        fail(os.EX_USAGE, USAGE)
    dashes = words.index("--", 2)
    pool, count, flags, command = words[0], words[1], words[2:dashes], words[dashes + 1:]
    if len(flags) % 2 or not set(flags[::2]) <= {"--max-time", "--reason"}:
        fail(os.EX_USAGE, USAGE)
    if count == "drain":
        drain(pool, flags, command)
    if not re.fullmatch("[1-9][0-9]*", count):
        fail(os.EX_USAGE, f"'{count}' is no count; give a number from 1, or drain")
    return run(pool, int(count), flags, command)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
