"""Checks the recipes that promise something beyond mutual exclusion: waiting leases, `--max-time`, `latest`, `every` and
freezes."""

import time
from pathlib import Path
from typing import Any, Optional

from servers import until

from .contest import Contender, Job
from .lane import LINGER, Lane


def waiters(status: dict[str, Any]) -> set[int]:
    """Returns the labels in the queue, without the suffix of --grace."""
    return {int(waiter["owner"].partition(":")[0]) for waiter in status.get("waiters", [])}


class WaiterLane(Lane):
    """The faults hit a `lokt lock` that waits. If it leaves a lease behind, all contenders starve."""

    def prepare(self, kind: str, host: Optional[str] = None) -> None:
        others = [other for other in self.site.mounts if other != host]
        super().prepare(kind, self.random.choice(others) if host and others else host)
        self.contest.wait(self.is_queued, self.patience, 0.03)

    def is_queued(self) -> bool:
        """Returns false while a rival of the working job has yet to queue."""
        return not self.job or not self.job.works() or \
            len(waiters(self.contest.status(self.job.contender.host))) >= len(self.contest.contenders) - 1

    def victim(self, job: Job) -> Contender:
        return self.random.choice([contender for contender in self.contest.contenders if contender is not job.contender])

    def endure(self, seconds: float) -> None:
        """Ends jobs meanwhile, so that the waiter's turn comes while its host is away."""
        end = time.monotonic() + seconds
        time.sleep(min(LINGER, seconds))
        for _ in self.contest.contenders[1:]:
            self.contest.wait(self.contest.working, end - time.monotonic())
            for job in self.contest.working():
                job.dismiss()
        time.sleep(max(0, end - time.monotonic()))


class EndingLane(Lane):
    """The job ends during the fault, so its outcome has to wait for the daemon or for etcd."""

    def endure(self, seconds: float) -> None:
        time.sleep(min(LINGER, seconds / 2))
        if self.job:
            self.job.dismiss()


class OvertimeLane(Lane):
    """Each job has a short --max-time and ignores its SIGTERM. After a fault only guard's SIGKILL ends the job."""

    def prepare(self, kind: str, host: Optional[str] = None) -> None:
        self.host = host
        super().prepare(kind, host)

    def meet(self, kind: str, text: str) -> bool:
        """Aims at job after job until one still works. While its server restarts, a look at the queue can outlast a job."""
        end = time.monotonic() + self.patience
        while self.job and not self.job.works() and time.monotonic() < end:
            if not (self.rotate(self.host, full=False) and self.await_waiter()):
                self.replace()
        return super().meet(kind, text)

    def linger(self, job: Job) -> None:
        if not self.contest.wait(lambda: self.contest.overlap or not job.works(), self.patience):
            self.violate(f"not ended: pid {job.pid} still works {self.patience} s after a fault, despite --max-time")
        else:
            self.contest.wait(lambda: self.contest.overlap or self.contest.working(), LINGER)


class LatestLane(Lane):
    """While a job works, its rivals supersede each other. A request that was superseded must never run."""

    def begin(self) -> None:
        super().begin()
        self.seen: dict[int, int] = {}  # for each request that has waited, a label below those of all newer requests

    def rotate(self, host: Optional[str], full: bool = True, strict: bool = True) -> bool:
        """`latest` promises no contender a turn, but the lock changes hands at least once."""
        for job in self.contest.working():
            job.dismiss()
        return super().rotate(host, False, strict)

    def observe(self, job: Job) -> bool:
        """Marks the requests that a newer one has followed into the queue before the job's end. Returns false if there is none."""
        labels = waiters(self.contest.status(job.contender.host))
        for label in labels:
            self.seen.setdefault(label, self.contest.next_label())
        outdated = [label for label, newer in self.seen.items() if max(labels, default=0) > newer] if job.works() else []
        for label in outdated:
            Path(f"{self.contest.referee}.{label}").touch()
            del self.seen[label]
        return bool(outdated)

    def meet(self, kind: str, text: str) -> bool:
        if self.job:
            self.observe(self.job)
        return super().meet(kind, text)

    def linger(self, job: Job) -> None:
        super().linger(job)
        if not self.contest.wait(lambda: self.contest.overlap or not job.works() or self.observe(job), self.patience, 0.05):
            self.violate(f"not superseded: no waiter has replaced another for {self.patience} s")


class GateLane(Lane):
    """The lock is free but grants nothing until the proof opens it. The referee is the count of jobs."""

    rule = ""  # the broken one, for the verdict

    def begin(self) -> None:
        super().begin()
        self.host = next(iter(self.site.mounts))  # of the last command, so its status shows the result
        self.least = 0  # jobs that must have begun
        self.most: Optional[int] = None  # jobs that may have begun; None while the gate is open
        self.lost_sessions = self.site.lost_sessions()  # by the end of the last fault

    def is_starved(self) -> bool:
        """A host that loses its session unplanned may lose a grant before its job begins."""
        return self.site.lost_sessions() > self.lost_sessions

    def is_idle(self) -> bool:
        """Ends each job. Returns true if all contenders wait, so each has had its chance and has reported its jobs."""
        for job in self.contest.working():
            job.dismiss()
        if self.contest.begun() < self.least:
            return False
        status = self.contest.status(self.host)
        return not status.get("holder") and waiters(status) == {contender.label for contender in self.contest.contenders}

    def is_breached(self) -> bool:
        return self.most is not None and self.contest.begun() > self.most

    def settle(self) -> bool:
        """Waits until only the gate keeps the contenders out. Returns false if the lock must be replaced."""
        if not self.contest.wait(lambda: self.is_breached() or self.is_idle() or self.is_starved(), self.patience, 0.05):
            self.violate(f"starvation: a job is due, or a contender has not queued, for {self.patience} s")
        elif self.is_breached():
            self.violate(f"{self.rule}: {self.contest.begun()} jobs began, but only {self.most} were allowed")
        else:
            return not self.is_starved()
        return False

    def linger(self, job: Job) -> None:
        """The rivals get their chance in settle(), once the hit is counted."""

    def judge(self, kind: str, *others: str) -> None:
        self.lost_sessions = self.site.lost_sessions()
        super().judge(kind, *others)
        if self.job and not self.settle():
            self.replace()


class EveryLane(GateLane):
    """The period outlasts the run. So each `unlock --force` lets exactly one job run, however slow the machine is."""

    rule = "too soon"

    def begin(self) -> None:
        super().begin()
        self.least = self.most = 1

    def force(self, host: str) -> bool:
        """An attempt that fails may have cleared the cooldown too."""
        assert self.most
        self.host, self.most = host, self.most + 1
        self.contest.force(host)
        self.least += 1
        return True

    def rotate(self, host: Optional[str], full: bool = True, strict: bool = True) -> bool:
        contest, end = self.contest, time.monotonic() + self.patience
        while self.settle() and (not strict or self.is_clean()):
            self.least = self.most = begun = contest.begun()
            admin = self.random.choice(list(self.site.mounts))
            until(f"the cooldown of {contest.name} is cleared", lambda: self.force(admin))
            if not contest.wait(lambda: contest.begun() > begun or self.is_starved(), self.patience) or time.monotonic() > end:
                self.violate(f"starvation: a contender had no job for {self.patience} s (see {contest.log.name})")
                break
            if contest.begun() == begun:
                break
            if host in (None, (job := contest.jobs[-1]).contender.host):
                self.job = job
                return True
        return False

    def signal_blindly(self) -> None:
        """A `guard` that is killed between its grant and its job uses up the period, and the count would be wrong."""


class FreezeLane(GateLane):
    """Each fault meets a frozen lock. It is frozen while a job works, so no other job has a grant from before."""

    rule = "not frozen"

    def prepare(self, kind: str, host: Optional[str] = None) -> None:
        super().prepare(kind, host)
        if job := self.job:
            self.host = host or self.random.choice(list(self.site.mounts))
            self.most = self.contest.begun()
            until(f"{self.contest.name} is frozen", lambda: self.contest.lokt(self.host, "freeze", "1h") == 0)
            if not job.works():  # its host was starved
                self.replace()

    def force(self, host: str) -> bool:
        """A starved host may have ended the job. A frozen lock then gets no other holder to break."""
        if self.job and self.job.works():
            return super().force(host)
        self.job = None
        return True

    def rotate(self, host: Optional[str], full: bool = True, strict: bool = True) -> bool:
        """settle() has seen each contender queue, so no full round is needed."""
        if self.most is not None:
            if not self.settle():
                return False
            self.most, admin = None, self.random.choice(list(self.site.mounts))
            until(f"{self.contest.name} is unfrozen", lambda: self.contest.lokt(admin, "unfreeze") in (0, 3))
        return super().rotate(host, False, strict)


LANES: dict[str, type[Lane]] = {"lease-waiter": WaiterLane, "overtime": OvertimeLane, "latest": LatestLane, "every": EveryLane,
                                "freeze": FreezeLane, "ending": EndingLane, "ending-grace": EndingLane}
