"""Measures whether this machine is so overloaded that a host could lose its session. It asks only the kernel and etcd,
never Lokt."""

import collections
import contextlib
import threading
import time
from pathlib import Path
from typing import Callable, Iterable, Optional

from mount import Mount

TICK = 0.25  # seconds
STALL = 0.4  # TTLs; lokt-cluster(7) promises that holds survive a shorter one
STARVING = 0.9  # the share of its time for which a starved server waits for a CPU


class Gauge:
    def __init__(self, ttl: int, mounts: Iterable[Mount], probes: Iterable[Callable[[], bool]]) -> None:
        """Each probe returns true if one member of etcd works."""
        self.ttl, self.mounts = ttl, list(mounts)
        self.hitches: list[tuple[float, str]] = []  # when the machine was too slow, and how
        self.answered: Optional[float] = None  # when etcd last worked; None if there is none, or during its planned outage
        self.is_planned = False
        threading.Thread(target=self.watch_cpu, daemon=True).start()
        for probe in probes:
            threading.Thread(target=self.watch_member, args=[probe], daemon=True).start()

    def note(self, what: str, seconds: float) -> None:
        """Records a delay, if it is longer than a session must survive."""
        if seconds > STALL * self.ttl:
            self.hitches.append((time.monotonic(), f"{what} for {seconds:.1f} s"))

    def watch_member(self, probe: Callable[[], bool]) -> None:
        while True:
            if probe():
                self.check_etcd()
                self.answered = None if self.is_planned else time.monotonic()
            time.sleep(2 * TICK)

    def check_etcd(self) -> None:
        if answered := self.answered:
            self.note("no member of etcd answered", time.monotonic() - answered)

    def plan_outage(self, begins: bool) -> None:
        """The silence of etcd during a planned outage says nothing about the machine."""
        self.is_planned, self.answered = begins, None

    def watch_cpu(self) -> None:
        """Watches how late this thread wakes, and for how long each server has had almost no CPU although it was ready to run."""
        samples = collections.defaultdict[int, collections.deque[tuple[float, float]]](
            lambda: collections.deque(maxlen=int(self.ttl / TICK)))
        while True:
            before = time.monotonic()
            time.sleep(TICK)
            self.note("the proof stood still", time.monotonic() - before)
            self.check_etcd()
            for server in (mount.server for mount in self.mounts):
                with contextlib.suppress(OSError):
                    now, waited = time.monotonic(), int(Path(f"/proc/{server}/schedstat").read_text().split()[1]) / 1e9
                    samples[server].append((now, waited))
                    self.note("a server waited for a CPU", max(
                        waited - earlier for then, earlier in samples[server] if waited - earlier >= STARVING * (now - then)))

    def has_hitch(self, since: float) -> bool:
        return bool(self.hitches) and self.hitches[-1][0] > since

    def starvation(self, at: float) -> Optional[str]:
        """Describes a delay that can explain a loss at this time. A session ends within a TTL, and its waiters learn of it later."""
        return next((what for when, what in reversed(self.hitches) if at - 2 * self.ttl < when < at + 1), None)
