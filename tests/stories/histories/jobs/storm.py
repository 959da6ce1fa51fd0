"""Decides the order of the faults and injects them. Each fault hits the jobs of all recipes (ways to run a job under a
lock) at once."""

import concurrent.futures
import contextlib
import itertools
import os
import random
import threading
import time
from typing import Callable, Iterator, Optional

from servers import status, until

from .cron import Cron
from .faults import FAULTS, LONG, Faults
from .lane import Lane
from .outcomes import Outcomes
from .passage import Passage
from .recipes import Recipe
from .records import Referee
from .rules import LANES
from .score import Score
from .site import Site
from .strangers import Strangers
from .table import AIMED, Answer, Loss

ATTEMPTS = 4  # for a kind of fault that has not proved its cells
TOGETHER = ["isolate-member", "stall-disk"]  # both last long and must cost nothing
GAP = 2  # steps before each upgrade from an older release, and after the last
SPARES = 0.3  # the chance that a restarted server may finish its first second
ERA = 15  # steps between two reboots


class Storm:
    def __init__(self, site: Site, score: Score, seed: int, patience: int) -> None:
        self.site, self.score, self.patience, self.random = site, score, patience, random.Random(seed)
        self.faults = Faults(site, self.random.getrandbits(60))
        self.outcomes = Outcomes(site, score)
        self.referee = Referee(site, score, self.outcomes, seed) if site.has_records else None
        self.lanes: list[Lane] = []
        self.cron: Optional[Cron] = None
        self.pool = concurrent.futures.ThreadPoolExecutor(len(score.recipes) + 1)
        self.host = next(iter(site.mounts))
        self.harmless = [kind for kind, column in score.columns.items() if column == "server" and not FAULTS[kind].slow and
                         all(score.answer(recipe, kind) is Answer.YES and score.may_lose(recipe, kind) is Loss.NONE
                             for recipe in score.recipes)]

    def add_lanes(self, recipes: list[Recipe]) -> None:
        self.lanes += [LANES.get(recipe.name, Lane)(self.site, self.score, self.outcomes, recipe, self.random.getrandbits(60), self.patience)
                       for recipe in recipes]

    def each(self, act: Callable[[Lane], object]) -> None:
        list(self.pool.map(act, self.lanes))

    def await_closed_orphans(self, over: threading.Event) -> None:
        """Waits until the server has ended the holds of an earlier mount that no process has, or until `over` is set.

        Each new server keeps those holds for its first second, which lasts longer under load. Restarts without this pause
        could block their locks for ever. A cluster has no such holds.
        """
        while not self.site.lab and not over.wait(0.1):
            locks = status(self.site.mounts[self.host].path)["locks"]
            if not any(holder.get("orphan") and not holder.get("kept_by") for lock in locks for holder in lock["holders"]):
                return

    @contextlib.contextmanager
    def failing_servers(self) -> Iterator[None]:
        """Meanwhile servers are killed and upgraded at random moments, since the tables call that safe for all."""
        over, dice = threading.Event(), random.Random(self.random.getrandbits(60))

        def strike() -> None:
            while self.harmless and not over.wait(dice.uniform(0.2, 1.6)):
                kind = dice.choice(self.harmless)
                with self.faults.make([kind], dice.choice(list(self.site.mounts))):
                    self.score.count(kind)
                if dice.random() < SPARES:
                    self.await_closed_orphans(over)

        striker = self.pool.submit(strike)
        try:
            yield
        finally:
            over.set()
        striker.result()

    def aim(self, kind: str) -> str:
        """Returns the host of the next fault. The first fault of a kind hits the host that has two contenders."""
        if kind == "isolate-member":
            self.host = self.site.cluster.balanced
        elif self.score.gaps(kind):
            self.host = next(iter(self.site.mounts))
        elif self.random.random() < 0.5:
            self.host = self.random.choice(list(self.site.mounts))
        return self.host

    def length(self, kind: str) -> float:
        """Returns the TTLs of the next fault. The first fault of a kind has its greatest length, or else the second."""
        fault, made, columns = FAULTS[kind], self.score.faults[kind], self.score.columns
        defers = fault.first and any(column == columns[kind] and not FAULTS[other].first for other, column in columns.items())
        if defers and made == 0:
            return fault.first
        return fault.lengths[-1] if self.score.gaps(kind) or (defers and made == 1) else self.random.choice(fault.lengths)

    def hit_host(self, kinds: list[str], host: str, before: Callable[[], None] = lambda: None) -> None:
        kind, length = kinds[0], self.length(kinds[0])
        with self.failing_servers():
            self.each(lambda lane: lane.prepare(kind, host))
        before()
        if self.cron:
            self.cron.prepare(kind, host, length * self.site.ttl)
        self.each(lambda lane: lane.meet(kind, f"{' and '.join(kinds)} {host}" + (f" for {length:g} TTL" if length else "")))
        with self.faults.make(kinds, host):
            end = time.monotonic() + length * self.site.ttl
            for each in kinds:
                self.score.count(each)
            if self.cron:
                self.cron.fire(host)
            enduring = [self.pool.submit(lane.endure, length * self.site.ttl) for lane in self.lanes]
            time.sleep(max(0, end - time.monotonic()))
        for lane in enduring:
            lane.result()
        cron = self.cron and self.pool.submit(self.cron.judge, kind, host)
        if length == LONG:
            self.each(lambda lane: lane.await_overlap(kind))
        self.each(lambda lane: lane.judge(*kinds))
        if cron:
            cron.result()
        for ask in self.outcomes.ask_last, self.outcomes.ask_stats:
            ask(self.random.choice(list(self.site.mounts)), [lane.contest.lock for lane in self.lanes])

    def step(self, kind: str) -> None:
        def signal(lane: Lane) -> None:
            lane.send_signal()
            lane.send_signal()
            lane.signal_blindly()

        if kind in AIMED:
            with self.failing_servers():
                self.each(signal if kind == "signal" else lambda lane: lane.break_lock())
        else:
            kinds = [each for each in TOGETHER if each in self.score.columns] if kind in TOGETHER else [kind]
            with self.faults.full_store() if FAULTS[kind].slow else contextlib.nullcontext():
                self.hit_host(kinds, self.aim(kinds[0]))
        if self.referee:
            self.referee.look(kind, {lane.contest.name for lane in self.lanes})

    def deal(self, kinds: list[str]) -> Iterator[str]:
        """Deals each kind once in a round. In a cluster most kinds take seconds of waiting, so the quick ones come twice."""
        if set(TOGETHER) <= set(kinds):
            kinds = [kind for kind in kinds if kind not in TOGETHER[1:]]
        quick = [kind for kind in kinds if kind in AIMED and self.site.lab]
        while kinds:
            yield from self.random.sample(kinds, len(kinds))
            yield from quick

    def roll(self) -> None:
        """Upgrades the hosts in place, with faults in between. The oldest host comes last, so the older rules last until then."""
        kinds = self.deal(list(self.score.columns))
        made = []
        for name in reversed(self.site.all):
            for kind in itertools.islice(kinds, GAP):
                self.step(kind)
            if name in self.site.mounts:
                self.hit_host(["upgrade"], name, lambda: self.site.adopt_successor(name))
            else:
                self.site.adopt_successor(name)
                with self.faults.make(["upgrade"], name):
                    self.score.count("upgrade")
            made.append(str(self.score.faults.total()))
        print(f"hosts upgraded after {', '.join(made)} faults", flush=True)
        if self.site.lab:
            self.await_rules()

    def await_rules(self) -> None:
        newest = max(host["rules"] for host in status(self.site.mounts[self.host].path)["cluster"]["hosts"])
        for mount in self.site.mounts.values():
            until("the newest rules have begun", lambda: bool(status(mount.path)["cluster"]["rules"] == newest))

    def begin_records(self, passes: bool) -> Optional[Passage]:
        if not self.referee:
            print("the records of jobs are left out, since this build has none")
            return None
        self.referee.begin()
        return Passage(self.site, self.faults, self.referee) if passes else None

    def begin_strangers(self) -> Optional[Strangers]:
        if not os.path.isdir(f"{self.site.mounts[self.host].path}/declared"):
            print("the stranger is left out, since this build has no declarations")
            return None
        return Strangers(self.site, self.score, self.random.getrandbits(60))

    def close_lanes(self, passage: Optional[Passage]) -> None:
        """The log is rotated and a host joins while jobs still work."""
        if passage:
            passage.rotate()
            passage.join()
        self.each(lambda lane: lane.finish())

    def conclude(self, passage: Optional[Passage]) -> None:
        self.close_lanes(passage)
        self.outcomes.judge()
        if passage:
            passage.reboot(interrupts=not self.site.lab)
            self.score.unproved += passage.gaps()
        if self.referee:
            self.referee.look("the last fault", set())
            self.referee.judge()

    def run(self, faults: int, seconds: int, rolls: bool, passes: bool) -> None:
        """Makes at least so many faults, for at least so long. Then it repeats the kinds that have not proved their cells.

        With `passes` the records also go through rotations, joins and reboots.
        """
        end, kinds = time.monotonic() + seconds, self.deal(list(self.score.columns))
        self.add_lanes(list(self.score.recipes))
        if rolls:
            self.roll()
        if any(recipe.name == "every" for recipe in self.score.recipes):
            self.cron = Cron(self.site, self.score, self.patience)
        passage, steps = self.begin_records(passes), itertools.count(1)
        strangers = self.begin_strangers()
        for kind in itertools.islice(kinds, GAP if rolls else 0):
            self.step(kind)
        while (made := self.score.faults.total()) < faults or time.monotonic() < end:
            if passage and next(steps) % ERA == 0:
                self.close_lanes(passage)
                passage.reboot()
                self.each(lambda lane: lane.begin())
            self.step(next(kinds))
            if self.score.faults.total() // 100 > made // 100:
                print(f"{self.score.faults.total()} faults", flush=True)
            if self.score.violations and self.score.faults.total() == made:
                break  # no recipe works
        for attempt in range(ATTEMPTS):
            for kind in self.score.columns:
                if self.score.gaps(kind) and not (attempt and self.score.violations):
                    self.step(kind)
        self.conclude(passage)
        if strangers:
            strangers.judge()
