"""The rules of the board, as lokt-jobs(7) states them. This module never looks at a mount.

Times are hours. Events happen at whole hours and each watch's time ends in a half, so the real minutes of a story decide nothing.
"""

import copy
import dataclasses
import math
from typing import Optional

ROOT, ADA = 0, 60901
ALL = None  # the user of a declared watch
LABEL = "holidays"  # of the freezes that some starts pass


@dataclasses.dataclass(frozen=True)
class Freeze:
    target: str  # a name, or *
    user: int
    since: int
    label: Optional[str] = None


@dataclasses.dataclass
class Reading:
    """A watched job under one reading of the rules. Where they allow two verdicts, a lenient reading takes the later alarm."""

    lenient: bool
    limit: float
    start: float  # its time counts from here
    due: float
    changed: bool  # its time was set or changed since the last success
    failed: bool = False
    acked: bool = False
    acked_failure: bool = False
    future: bool = False  # its last success lies in the future
    hung: bool = False  # its time ran out while it held the lock
    ran_out: set[object] = dataclasses.field(default_factory=set)  # the freezes during which its time ran out
    refused: dict[object, int] = dataclasses.field(default_factory=dict)  # the last start that each freeze refused

    def trouble(self, now, excused):
        inexcusable = self.future or self.acked_failure and not self.lenient
        return self.failed or now > self.due and (inexcusable or not excused)

    def on_its_own_time(self):
        """Returns false while its deadline comes from an acknowledgement, or from a start that a lasting freeze has refused."""
        return not self.acked and not self.ran_out

    def rank(self, now):
        """Sorts the job first whose record a declared watch continues. The rules do not choose between two overdue jobs."""
        return not self.future, now < self.due, not self.acked, -self.due if self.lenient else self.due

    def restart(self, now):
        self.start, self.due, self.changed, self.hung = now, now + self.limit, False, False
        self.ran_out.clear()

    def succeed(self, now, date):
        """The hold has ended at `now`, and its command at `date`."""
        self.failed = self.acked_failure = False
        self.future = date - now > self.limit
        if self.future:
            self.acked, self.due = False, -math.inf
        elif now - date < self.limit:
            self.acked = False
            self.restart(now)
        elif date + self.limit > self.due:
            self.start, self.due = date, date + self.limit

    def acknowledge(self, now):
        self.acked, self.acked_failure, self.failed = True, self.acked_failure or self.failed, False
        self.restart(now)

    def change(self, now, limit):
        if limit == self.limit:
            return
        self.limit = limit
        if now > self.due:
            self.changed = True
            return
        if not self.changed and self.on_its_own_time():
            self.start, self.changed = now, True
        self.due = self.start + limit

    def hand_over(self, now, limit):
        """A declaration or an import takes the job over. If it is well, its time counts from then."""
        self.changed |= limit != self.limit
        self.limit = limit
        if now > self.due:
            return
        if self.on_its_own_time():
            self.restart(now)
        self.changed, self.due = True, self.start + limit

    def key(self, freeze):
        """Freezes that overlap may count as one."""
        return None if self.lenient else freeze

    def refuse(self, now, freezes, holds):
        if self.lenient or not holds:
            self.refused.update({self.key(freeze): now for freeze in freezes})

    def settle(self, now, freezes, holds):
        """Gives the job the time that its refused starts have earned."""
        keys = {self.key(freeze) for freeze in freezes}
        self.refused = {key: at for key, at in self.refused.items() if key in keys}
        self.ran_out &= keys
        self.hung |= holds and now > self.due
        if holds or not self.lenient and (self.hung or self.acked or self.future):
            return
        self.ran_out |= {self.key(freeze) for freeze in freezes if freeze.since < self.due < now}
        last = max((at for key, at in self.refused.items() if key in self.ran_out), default=-math.inf)
        if last + self.limit > self.due:
            self.start, self.due = last, last + self.limit
            self.settle(now, freezes, holds)


class Name:
    """All that has really happened to one name."""

    def __init__(self, name):
        self.name, self.now = name, 0
        self.watches: dict[Optional[int], list[Reading]] = {}  # by user
        self.freezes: list[Freeze] = []
        self.holder: Optional[int] = None  # the user who holds it, other than by a plain lease
        self.marked = False  # that hold has --overdue-after or --every
        self.unwatched_failure = False  # a user without a watch has failed, and nobody has succeeded since

    @property
    def declared(self):
        return ALL in self.watches

    def job(self, user):
        """Returns the key of the watch for which this user's runs count."""
        return ALL if self.declared else user

    def is_run(self, user, marked):
        """Returns false if a request only uses the lock of its user's watched job. `marked` says whether it has --overdue-after
        or --every. A declared watch has replaced the users' own, so it counts every request."""
        return marked or user not in self.watches

    def readings(self, user):
        return self.watches.get(self.job(user), [])

    def counted(self, job):
        """Returns the freezes that can excuse this job."""
        return [freeze for freeze in self.freezes if job is ALL or freeze.user in (ROOT, job)]

    def holds(self, job):
        return self.holder is not None and self.job(self.holder) == job and self.is_run(self.holder, self.marked)

    def verdict(self, job):
        """Returns true for trouble, false for none, and None if the rules allow both."""
        excused = bool(self.counted(job)) and not self.holds(job)
        strict, lenient = (reading.trouble(self.now, excused) for reading in self.watches[job])
        return strict if strict == lenient else None

    def certain(self):
        """Returns true if both readings agree on each job. An event whose effect depends on the verdict needs that."""
        return all(strict.failed == lenient.failed and (self.now > strict.due) == (self.now > lenient.due) and self.verdict(job) is not None
                   for job, (strict, lenient) in self.watches.items())

    def settle(self, now):
        self.now = now
        for job, readings in self.watches.items():
            for reading in readings:
                reading.settle(now, self.counted(job), self.holds(job))

    def watch(self, job, limit):
        """A request or a declaration has named the job's time."""
        new = [Reading(lenient, limit, self.now, self.now + limit, True) for lenient in (False, True)]
        for reading in self.watches.setdefault(job, new):
            reading.change(self.now, limit)
        self.settle(self.now)

    def refuse(self, user, passes):
        """A start was refused. `passes` is the label of the freezes that it ignores."""
        job = self.job(user)
        for reading in self.readings(user):
            reading.refuse(self.now, [each for each in self.counted(job) if not passes or each.label != passes], self.holds(job))

    def succeed(self, user, date):
        self.unwatched_failure = False
        for reading in self.readings(user):
            reading.succeed(self.now, date)

    def fail(self, user):
        self.unwatched_failure |= not self.readings(user)
        for reading in self.readings(user):
            reading.failed = True

    def succeed_unseen(self, user, date):
        """The command has succeeded, but Lokt may have had no way to learn that."""
        for reading in self.readings(user):
            if reading.lenient:
                reading.succeed(self.now, date)
            else:
                reading.failed = True

    def acknowledge(self, job):
        if job in self.watches and self.verdict(job):
            for reading in self.watches[job]:
                reading.acknowledge(self.now)

    def declare(self, limit):
        """The declared watch replaces the users' own, and inherits the worst of them."""
        heirs = []
        for readings in zip(*self.watches.values()):
            heir = copy.deepcopy(min(readings, key=lambda reading: reading.rank(self.now)))
            heir.failed = self.unwatched_failure or any(reading.failed for reading in readings)
            heir.acked_failure = any(reading.acked_failure for reading in readings)
            heir.hand_over(self.now, limit)
            heirs.append(heir)
        self.watches = {ALL: heirs}

    def move(self):
        """An export has no runs. So a job whose last success lay in the future arrives as one that is simply overdue."""
        for readings in self.watches.values():
            for reading in readings:
                reading.future, reading.changed = False, True
                reading.hand_over(self.now, reading.limit)
