"""Declares the fair pools of a history, and then freezes and retires their slots, and puts waiters first."""

import contextlib
import json
import os
import random
import signal
import time
from pathlib import Path

from history import POOLS
from process import Diary

SLOTS = [f"{pool}.{slot}" for pool, slots in POOLS.items() for slot in slots]


def admit_all(mount: str, name: str) -> None:
    """Creates a declaration that admits everybody from its first moment."""
    umask = os.umask(0)
    try:
        Path(mount, "declared", name).touch()
    finally:
        os.umask(umask)


def declare(mount: str) -> None:
    """Makes the pools. The crew that starts after this uses them: see life.c."""
    for name in *(f"{pool}@slots=named,fair" for pool in POOLS), *SLOTS:
        admit_all(mount, name)
    os.environ["LOKT_NAMED"] = "1"


def take_out(mount: str, slot: str, freezes: bool) -> bool:
    """Returns false if the slot may still be in service."""
    try:
        if freezes:
            Path(mount, "freezes", slot).write_text("1d\n")
        else:
            Path(mount, "declared", slot).unlink()
    except OSError:
        return False
    return True


def put_back(mount: str, slot: str) -> bool:
    """Returns false if the slot may still be out."""
    try:
        admit_all(mount, slot)
        with contextlib.suppress(FileNotFoundError):
            Path(mount, "freezes", slot).unlink()
        return slot not in os.listdir(f"{mount}/freezes")
    except OSError:
        return False


def promote(mount: str, pool: str) -> None:
    """Puts the last waiter of a pool first, if it still waits."""
    with contextlib.suppress(OSError, ValueError):
        for waiter in json.loads(Path(mount, "status", f"{pool}.json").read_bytes()).get("waiters", [])[-1:]:
            host = f"{waiter['host_id']}:" if "host_id" in waiter else ""
            Path(mount, "renew").write_text(f"{pool}@waiter={host}{waiter['pid']} first\n")


def keep(mounts: list[str], diary: Diary, finish: str, seed: int) -> None:
    """Keeps up to three slots out. Once the file `finish` exists, it puts all back and waits to be killed."""
    dice, out = random.Random(seed), set[str]()
    while not os.path.exists(finish):
        mount, slot = dice.choice(mounts), dice.choice(sorted(out) if len(out) >= dice.randint(1, 3) else SLOTS)
        if slot in out:
            diary.write(f"back {slot}")
            if put_back(mount, slot):
                out.remove(slot)
        else:
            out.add(slot)
            if take_out(mount, slot, dice.random() < 0.5):
                diary.write(f"out {slot}")
        promote(mount, slot[0])
        time.sleep(dice.choice((0, 0.01, 0.05, 0.2)))
    for slot in SLOTS:  # a restore of etcd may have taken any of them out again
        diary.write(f"back {slot}")
        while not put_back(dice.choice(mounts), slot):
            time.sleep(0.05)
    signal.pause()
