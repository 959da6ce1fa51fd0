"""The order of the faults. All recipes go through each step at once."""

import concurrent.futures
import contextlib
import random
import threading
import time
from typing import Callable, Iterator

from .lane import Lane
from .rules import LANES
from .score import Score
from .site import Site
from .table import Answer

# For each size of a site, the column of the manual's table that each kind of fault belongs to.
COMMON = {"signal": "signal", "kill-server": "server", "upgrade": "server"}
CLUSTER = {**COMMON, "kill-daemon": "host", "restart": "host", "cut-host": "host", "break": "break"}
COLUMNS = {1: {**COMMON, "kill-daemon": "daemon", "restart": "daemon", "break": "break"}, 3: CLUSTER, 5: CLUSTER}

LONG = 1.15  # TTLs; after such a fault the locks of the host have expired
LENGTHS = (0, 0.05, 0.2, 0.5, 0.8, 1, LONG)
ATTEMPTS = 4  # for a kind of fault that has not proved its cells


class Storm:
    def __init__(self, site: Site, score: Score, seed: int, patience: int) -> None:
        self.site, self.score, self.random = site, score, random.Random(seed)
        self.lanes = [LANES.get(recipe.name, Lane)(site, score, recipe, self.random.getrandbits(60), patience)
                      for recipe in score.recipes]
        self.pool = concurrent.futures.ThreadPoolExecutor(len(self.lanes) + 1)
        self.host = next(iter(site.mounts))
        self.harmless = [kind for kind, column in score.columns.items() if column == "server" and
                         all(score.answer(recipe, kind) is Answer.YES for recipe in score.recipes)]

    def each(self, act: Callable[[Lane], object]) -> None:
        list(self.pool.map(act, self.lanes))

    @contextlib.contextmanager
    def failing_servers(self) -> Iterator[None]:
        """Meanwhile servers are killed and upgraded at random moments, since the table calls that safe for all."""
        over, dice = threading.Event(), random.Random(self.random.getrandbits(60))

        def strike() -> None:
            while self.harmless and not over.wait(dice.uniform(0.2, 1.6)):
                kind = dice.choice(self.harmless)
                with self.site.fault(kind, dice.choice(list(self.site.mounts))):
                    self.score.count(kind)

        striker = self.pool.submit(strike)
        try:
            yield
        finally:
            over.set()
        striker.result()

    def hit_host(self, kind: str) -> None:
        """The first fault of a kind outlasts the TTL, so that every run has a long one."""
        if self.random.random() < 0.5:
            self.host = self.random.choice(list(self.site.mounts))
        length = 0 if self.score.columns[kind] == "server" else LONG if self.score.gaps(kind) else self.random.choice(LENGTHS)
        with self.failing_servers():
            self.each(lambda lane: lane.prepare(kind, self.host))
        self.each(lambda lane: lane.meet(kind, f"{kind} {self.host}" + (f" for {length:g} TTL" if length else "")))
        with self.site.fault(kind, self.host):
            self.score.count(kind)
            self.each(lambda lane: lane.endure(length * self.site.ttl))
        if length == LONG:
            self.each(lambda lane: lane.await_overlap(kind))
        self.each(lambda lane: lane.judge(kind))

    def step(self, kind: str) -> None:
        def signal(lane: Lane) -> None:
            lane.send_signal()
            lane.send_signal()
            lane.signal_blindly()

        if kind in ("signal", "break"):
            with self.failing_servers():
                self.each(signal if kind == "signal" else lambda lane: lane.break_lock())
        else:
            self.hit_host(kind)

    def deal(self) -> Iterator[str]:
        kinds = list(self.score.columns)
        while True:
            yield from self.random.sample(kinds, len(kinds))

    def run(self, faults: int, seconds: int) -> None:
        """Makes at least so many faults, for at least so long. Then it repeats the kinds that have not proved their cells."""
        end, kinds = time.monotonic() + seconds, self.deal()
        while (made := self.score.faults.total()) < faults or time.monotonic() < end:
            self.step(next(kinds))
            if self.score.faults.total() // 100 > made // 100:
                print(f"{self.score.faults.total()} faults", flush=True)
            if self.score.violations and self.score.faults.total() == made:
                break  # no recipe works
        for attempt in range(ATTEMPTS):
            for kind in self.score.columns:
                if self.score.gaps(kind) and not (attempt and self.score.violations):
                    self.step(kind)
        self.each(lambda lane: lane.finish())
