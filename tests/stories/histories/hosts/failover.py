"""Measures how long locks are unavailable after a host is killed, a host is cut off, or etcd's leader is killed. Only a
wrong order of events fails the test. The times are just reported."""

import concurrent.futures
import contextlib
import errno
import os
import random
import select
import statistics
import time
from typing import Callable, Iterator

from servers import PATIENCE, until

from .etcd import MEMBERS
from .lab import Host, Lab

LONGEST = 2 * PATIENCE  # seconds to wait for a lock; a dead host keeps it for a minute by default

pool = concurrent.futures.ThreadPoolExecutor(8)


def acquire(host: Host, name: str) -> float:
    """Takes and releases a lock. Returns when it was granted."""
    with open(f"{host.path}/locks/{name}@timeout={LONGEST}s", "rb", buffering=0):
        return time.monotonic()


@contextlib.contextmanager
def contended(holder: Host, waiter: Host) -> Iterator[tuple[int, concurrent.futures.Future[float]]]:
    """Gives the descriptor of a hold on one host, and the time of the grant to a waiter on another."""
    hold = os.open(f"{holder.path}/locks/x", os.O_RDWR)
    granted = pool.submit(acquire, waiter, "x")
    until("a process waits", lambda: any(lock["waiters"] for lock in holder.status()["locks"]))
    yield hold, granted
    with contextlib.suppress(OSError):  # its mount may be dead
        os.close(hold)


def kill_host(lab: Lab, holder: Host, waiter: Host, before: Callable[[], object]) -> float:
    with contended(holder, waiter) as (_, granted):
        before()
        killed = time.monotonic()
        holder.kill()
        took = granted.result() - killed
    holder.revive()
    lab.grant()
    return took


def cut_host(lab: Lab, holder: Host, waiter: Host) -> float:
    with contended(holder, waiter) as (hold, granted), lab.network.cut([holder.name], MEMBERS):
        errors = select.poll()
        errors.register(hold, select.POLLERR)
        told = time.monotonic() if errors.poll(LONGEST * 1000) else float("inf")
        lead = granted.result() - told
        if lead <= 0:
            raise RuntimeError("another host granted the lock before its holder got POLLERR")
        try:
            os.write(hold, b"renew")
            raise RuntimeError("a lost hold was renewed")
        except OSError as error:
            if error.errno != errno.ESTALE:
                raise
    lab.grant()
    return lead


def kill_leader(lab: Lab, holder: Host) -> float:
    """Returns the time until every host has granted a lock again."""
    leader = lab.etcd.settle()
    with open(f"{holder.path}/locks/x", "rb", buffering=0) as hold:
        killed = time.monotonic()
        lab.etcd.kill(leader)
        took = max(pool.map(lambda host: acquire(host, host.name), lab.hosts.values())) - killed
        if took < lab.ttl / 2 and b'"held"' not in hold.read(1024):
            raise RuntimeError("a hold was lost with etcd's leader")
    lab.etcd.start(leader)
    lab.etcd.settle()
    return took


def measure(lab: Lab, seed: int, rounds: int) -> None:
    dice = random.Random(seed)
    trials: dict[str, Callable[[Host, Host], float]] = {
        "host killed while idle, until its lock is granted":
            lambda one, other: kill_host(lab, one, other, lambda: time.sleep(dice.uniform(0, lab.ttl / 3))),
        "host killed just after a commit, the same": lambda one, other: kill_host(lab, one, other, lambda: acquire(one, "y")),
        "etcd's leader killed, until all hosts grant again": lambda one, _: kill_leader(lab, one),
        "host cut off, from POLLERR until its lock is granted": lambda one, other: cut_host(lab, one, other)}
    times = [[trial(*dice.sample(list(lab.hosts.values()), 2)) for trial in trials.values()] for _ in range(rounds)]
    print(f"{f'seconds; {rounds} of each, session_ttl={lab.ttl:g}s':54}  least  median    most")
    for name, column in zip(trials, zip(*times)):
        print(f"{name:53}{min(column):8.3f}{statistics.median(column):8.3f}{max(column):8.3f}")
