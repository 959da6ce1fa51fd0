"""Helpers to wait for the hosts that hosts.sh has mounted, and to crash their servers."""
import json
import os
import random

from harness import T, read, shell

HOSTS = [f"{T}/{name}" for name in os.environ["HOSTS"].split()]
POINTS = ("a b", "a h", "a a", "r b", "r a", "q b")  # see dying.c


def sync(host: str) -> None:
    """Returns when the host has committed its closes, and has all that the others committed."""
    if len(HOSTS) > 1:
        with open(host + "/status.json") as file:
            os.fsync(file.fileno())


def crashes() -> int:
    """Returns how often the servers have crashed."""
    return sum(json.loads(read(host + "/status.json"))["daemon"]["restarts"] for host in HOSTS)


def plan_crash(dice: random.Random, within: int) -> None:
    """Makes one server crash at one of the next appends, requests or replies, unless an earlier crash is still due."""
    point, count = dice.choice(POINTS), dice.randint(1, within)
    if read(T + "/dying").split()[2] == "00000":
        shell(f"dying {point} {count}")
