"""Defines the faults that are injected into the test cluster. Each runs in a thread, and repairs what it broke before it
returns."""

import concurrent.futures
import contextlib
import itertools
import random
import shutil
import signal
import threading
import time
from collections import Counter
from typing import Iterable, Iterator

from servers import command, until

from .etcd import MEMBERS
from .lab import HOSTS, Host, Lab

AT_ONCE = 3
LENGTHS = (0.02, 0.1, 0.25, 0.5, 0.8, 0.95, 1.1, 1.6)  # of a fault, in TTLs

# The faults are dealt from a shuffled deck of 50, so a short run has all kinds too.
DECK = {"cut-host": 4, "cut-member": 2, "cut-link": 2, "split": 2, "lose": 4, "delay": 5,
        "kill-server": 5, "kill-supervisor": 1, "kill-host": 3, "stop-server": 3, "upgrade": 1, "remount": 1, "replace-host": 1,
        "kill-member": 3, "stop-member": 2, "kill-etcd": 1, "jump-wall": 2, "jump-boot": 2, "break-lock": 2,
        "compact": 1, "compact-unmounted": 1, "fill": 1, "restore": 1}


class Fault:
    claims = {node: threading.Lock() for node in MEMBERS + HOSTS + ["lane"]}

    def __init__(self, lab: Lab, kind: str, seed: int) -> None:
        self.lab, self.network, self.etcd, self.kind = lab, lab.network, lab.etcd, kind
        self.random = random.Random(seed)
        self.claimed = contextlib.ExitStack()
        self.title = kind

    def run(self) -> None:
        with self.claimed:
            getattr(self, self.kind.replace("-", "_"))()
            self.lab.diary.write(f"mended {self.title}")
            self.lab.refusals.fault_end(self)

    def hit(self, *nodes: str) -> list[str]:
        self.title = " ".join([self.kind, *nodes])
        self.lab.diary.write(f"fault {self.title}")
        if self.kind not in ("upgrade", "new-version"):  # an upgrade excuses no refusal
            self.lab.refusals.fault_begin(self)
        return list(nodes)

    def reserve(self, *nodes: str) -> None:
        """Keeps other faults away from these processes. The network may fail meanwhile."""
        for node in nodes:
            self.claimed.enter_context(self.claims[node])

    def claim(self, *nodes: str) -> list[str]:
        self.reserve(*nodes)
        return self.hit(*nodes)

    def host(self) -> Host:
        return self.lab.hosts[self.claim(self.random.choice(HOSTS))[0]]

    def member(self) -> str:
        """Returns a member, more often the leader."""
        member = self.random.choice(MEMBERS)
        return member if self.random.random() < 0.6 else self.etcd.leader() or member

    def last(self) -> None:
        time.sleep(self.lab.ttl * self.random.choice(LENGTHS))

    # ---- the network ----

    def cut(self, *nodes: str) -> None:
        with self.network.cut(self.hit(*nodes), self.network.others(list(nodes))):
            self.last()

    def cut_host(self) -> None:
        self.cut(self.random.choice(HOSTS))

    def cut_member(self) -> None:
        self.cut(self.member())

    def split(self) -> None:
        self.cut(self.member(), *self.random.sample(HOSTS, 2))

    def cut_link(self) -> None:
        """A member loses one peer or both, and all hosts still reach it."""
        member = self.member()
        peers = self.random.sample([each for each in MEMBERS if each != member], self.random.randint(1, 2))
        with self.network.cut(self.hit(member), peers):
            self.last()

    def lose(self) -> None:
        node = self.hit(self.random.choice(MEMBERS + HOSTS))
        sources, targets = self.random.sample([node, self.network.others(node)], 2)
        with self.network.loss(sources, targets, self.random.choice((10, 40, 100, 100))):
            self.last()

    def delay(self) -> None:
        self.reserve("lane")
        direction, node = self.hit(self.random.choice(("from", "to")), self.random.choice(MEMBERS + HOSTS))
        with self.network.delay(direction, node, self.random.choice((0.02, 0.15, 0.4, 1))):
            self.last()

    # ---- hosts ----

    def kill_server(self) -> None:
        host = self.host()
        for _ in range(self.random.choice((1, 1, 2))):  # the second one may still be loading
            host.strike("server", signal.SIGKILL)
            time.sleep(self.random.uniform(0, 0.15))
        host.look()

    def kill_supervisor(self) -> None:
        host = self.host()
        host.strike("supervisor", signal.SIGKILL)
        until(f"{host.name} has a supervisor", lambda: host.status()["daemon"]["supervisor_pid"] not in (None, host.supervisor))
        host.look()

    def stop_server(self) -> None:
        host = self.host()
        host.strike("server", signal.SIGSTOP)
        self.last()
        host.strike("server", self.random.choice((signal.SIGCONT, signal.SIGCONT, signal.SIGKILL)))
        host.look()

    def upgrade(self) -> None:
        self.host().replace_server()

    def kill_host(self) -> None:
        host = self.host()
        host.kill()
        self.last()
        host.revive()

    def remount(self) -> None:
        host = self.host()
        host.unmount()
        host.revive()

    def replace_host(self) -> None:
        """It comes back with an empty state directory. The old one is kept for the checker."""
        host = self.host()
        host.kill()
        self.last()
        shutil.move(host.state, f"{host.state}.{time.monotonic_ns()}")
        host.revive()

    def jump_wall(self) -> None:
        self.host().jump(wall=self.random.choice((1, 5, 3600, 86400 * 400)) * self.random.choice((-1, 1)))

    def jump_boot(self) -> None:
        host = self.host()
        host.diary.write("leap")
        host.jump(boot=self.random.choice((1, 1, 5, 3600)))
        host.diary.write("leap")

    def break_lock(self) -> None:
        """Breaks the locks on files, wherever they are held."""
        host = self.host()
        for lock in host.status()["locks"] or []:
            if lock["name"].startswith("files/") and lock["holder"]:
                host.diary.write("break")
                with contextlib.suppress(RuntimeError):  # the hold may have ended
                    command("unlink", f"{host.path}/locks/{lock['name'].replace('/', '%2F')}@token={lock['holder']['token']}")
                host.diary.write("broken")

    # ---- etcd ----

    def kill(self, *members: str) -> None:
        self.etcd.kill(*self.claim(*members))
        self.last()
        self.etcd.start(*members)

    def kill_member(self) -> None:
        self.kill(self.member())

    def kill_etcd(self) -> None:
        self.kill(*MEMBERS)

    def stop_member(self) -> None:
        member, = self.claim(self.member())
        self.etcd.signal(member, signal.SIGSTOP)
        self.last()
        self.etcd.signal(member, signal.SIGCONT)

    def compact(self) -> None:
        self.hit()
        self.etcd.compact()

    def compact_unmounted(self) -> None:
        """No host has the state in memory meanwhile."""
        hosts = [self.lab.hosts[name] for name in self.claim(*HOSTS)]
        ends = self.random.choice(([Host.kill], [Host.unmount], [Host.kill, Host.unmount]))
        for host in hosts:
            self.random.choice(ends)(host)
        self.etcd.compact()
        for host in self.random.sample(hosts, len(hosts)):
            host.revive()

    def fill(self) -> None:
        self.claim(*MEMBERS)
        self.etcd.fill()
        self.last()
        self.etcd.empty()
        if self.random.random() < 0.5:  # a restart, as for a higher quota, ends all watches
            self.etcd.kill(*MEMBERS)
            self.etcd.start(*MEMBERS)
        self.etcd.disarm()

    def restore(self) -> None:
        """Keeps the conditions of lokt-cluster(7): each host has seen more than the backup has, and etcd is down for one TTL."""
        self.claim(*MEMBERS)
        self.etcd.compare()
        self.lab.diary.write("backup")
        self.etcd.backup()
        self.lab.diary.write("backup")
        self.last()
        self.lab.grant()
        for _ in range(self.random.choice((1, 1, 1, 2))):
            self.etcd.kill(*MEMBERS)
            back = time.monotonic() + self.lab.ttl
            bumps = self.random.random() < 0.5 and self.etcd.compacts and self.etcd.can_bump()
            self.etcd.restore(bumps)
            time.sleep(max(0, back - time.monotonic()))
            self.lab.diary.write("restore bumped" if bumps else "restore")
            self.etcd.start(*MEMBERS)
            self.lab.grant()


def deal(dice: random.Random, kinds: list[str], count: int) -> Iterator[str]:
    deck = [kind for kind in kinds for _ in range(DECK[kind])]
    return itertools.islice((kind for _ in range(count) for kind in dice.sample(deck, len(deck))), count)


def strike(lab: Lab, dice: random.Random, kinds: Iterable[str], done: Counter[str]) -> None:
    """Makes these faults, and waits until all are mended. Counts each in `done` when it begins."""
    pool = concurrent.futures.ThreadPoolExecutor(AT_ONCE)
    running: set[concurrent.futures.Future[None]] = set()

    def wait(most: int) -> None:
        while len(running) > most:
            for fault in concurrent.futures.wait(running, return_when=concurrent.futures.FIRST_COMPLETED).done:
                running.remove(fault)
                fault.result()

    for kind in kinds:
        time.sleep(dice.uniform(0, lab.ttl * 0.6))
        running.add(pool.submit(Fault(lab, kind, dice.getrandbits(60)).run))
        done[kind] += 1
        wait(AT_ONCE - 1)
        if done.total() % 100 == 0:
            print(f"{done.total()} faults", flush=True)
    wait(0)
