"""The processes on the hosts of a cluster's history: those that take locks, those that append to files (scribe.c), and an
observer on each host."""

import json
import multiprocessing
import os
import time
from collections import Counter
from pathlib import Path

import keeper
from crew import Crew
from storm import Storm

from .lab import HOSTS, Host, Lab

ROLES = {"lokt-life cluster": 3, "lokt-life probe": 1, "lokt-scribe": 1}  # on each host
CALM = HOSTS[3:]  # they have lulls, in which only beats keep their sessions unless they are elders
LULL = 3  # TTLs, on average; so is the time between two


class HostsCrew(Crew):
    """Replaces each process that ends with one of the same kind on the same host."""

    def __init__(self, lab: Lab) -> None:
        super().__init__(None, lab.hosts["h1"], lab.directory, lab.diary)
        self.build = lab.build
        self.posts = Counter({(role, host.path): count for host in lab.hosts.values() for role, count in ROLES.items()})
        self.post_of: dict[int, tuple[str, str]] = {}

    def spawn(self, seed: int, *_: str) -> int:
        role, mount = post = next(iter(self.posts - Counter(self.post_of[pid] for pid in self.members)))
        program, *words = role.split()
        self.command[:2] = f"{self.build}/{program}", mount
        pid: int = super().spawn(seed, *words)
        self.post_of[pid] = post
        return pid


def lulls_vary(lab: Lab, storm: Storm, seconds: float) -> None:
    for name in CALM:
        lull = Path(f"{lab.hosts[name].path}.lull")
        if storm.random.random() >= seconds / (LULL * lab.ttl):
            continue
        if lull.exists():
            lull.unlink()
        else:
            lull.touch()


def work(lab: Lab, seed: int, patience: float, named: bool) -> None:
    """Runs the crew, and kills and stops its processes, until the file `finish` appears."""
    crew = HostsCrew(lab)
    storm = Storm(seed, None, crew, lab.diary)
    if named:
        crew.fork(keeper.keep, [host.path for host in lab.hosts.values()], lab.diary, crew.finish, seed)
    storm.populate(crew.posts.total())
    while not os.path.exists(crew.finish):
        storm.deed({"kill life": 1, "stop life": 1})
        storm.wait(seconds := storm.random.uniform(0, 0.6))
        lulls_vary(lab, storm, seconds)
    for name in CALM:
        Path(f"{lab.hosts[name].path}.lull").unlink(missing_ok=True)
    storm.end()
    crew.drain(patience)
    crew.dismiss()


def observe(host: Host, path: str) -> None:
    """Records the host's state, its session and the queues, each with a time before and one after."""
    with open(path, "ab", buffering=0) as out:
        while True:
            time.sleep(0.05)
            begun = time.monotonic_ns()
            try:
                status = host.status()
            except (OSError, ValueError):
                continue
            cluster = status["cluster"]
            own = [each["id"] for each in cluster["hosts"] if each["self"] and each["state"] != "gone"]
            session = f"{cluster['epoch']}.{own[-1]}" if own and cluster["state"] in ("serving", "stalled") else None
            queues = [[f"{waiter['pid']}:{waiter['owner']}" for waiter in lock["waiters"]] for lock in status["locks"] or []]
            out.write(json.dumps([host.name, begun, time.monotonic_ns(), cluster["state"], session, queues]).encode() + b"\n")


class Workload:
    def __init__(self, lab: Lab, seed: int, patience: float, named: bool = False) -> None:
        if named:
            keeper.declare(lab.hosts["h1"].path)
            lab.grant()
        fork = multiprocessing.get_context("fork")
        self.lab = lab
        self.crew = fork.Process(target=work, args=(lab, seed, patience, named))
        self.observers = [fork.Process(target=observe, args=(host, f"{lab.directory}/seen")) for host in lab.hosts.values()]
        for process in *self.observers, self.crew:
            process.start()

    def finish(self) -> None:
        """Asks all processes to release their locks and end, and waits for that."""
        open(f"{self.lab.directory}/finish", "wb").close()
        self.crew.join()
        if self.crew.exitcode != 0 or not all(observer.is_alive() for observer in self.observers):
            raise RuntimeError("a process of the test has crashed")
        for observer in self.observers:
            observer.terminate()
