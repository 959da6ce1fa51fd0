"""Tests a line of lokt-jobs(7), `guard --try --every`. A skipped run is no error for that line, so a run that is
wrongly skipped would go unnoticed without this check."""

import enum
import itertools
import subprocess
import time
from pathlib import Path
from typing import Optional

from .faults import FAULTS
from .score import Score
from .site import Site

CONFLICT = 75
SLACK = 0.3  # TTLs by which the period of a crontab exceeds its --every


class Outcome(enum.Enum):
    RAN = enum.auto()
    REFUSED = enum.auto()
    FAILED = enum.auto()  # with a message and an exit code


class Run:
    def __init__(self, site: Site, host: str, name: str, every: float) -> None:
        self.name, self.every, self.mark = name, every, Path(site.directory, "referee", name)
        self.mark.unlink(missing_ok=True)
        with open(f"{site.directory}/cron.log", "ab") as log:
            self.guard = subprocess.Popen(
                [f"{site.build}/lokt", "guard", name, "--try", "-E", str(CONFLICT), "--every", f"{every * 1000:.0f}ms", "--", "touch", self.mark],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=site.environment(host))

    def outcome(self, patience: int) -> Outcome:
        code = self.guard.wait(patience)
        return Outcome.RAN if self.mark.exists() else Outcome.REFUSED if code in (0, CONFLICT) else Outcome.FAILED


class Cron:
    """One run is due just as a fault begins. Around an outage of etcd, another job has the outage between two of its runs."""

    def __init__(self, site: Site, score: Score, patience: int) -> None:
        self.site, self.score, self.patience = site, score, patience
        self.numbers = itertools.count(1)
        self.due: Optional[Run] = None
        self.last: Optional[Run] = None
        self.next = 0.0  # when the run after `last` is due

    def start(self, host: str, every: float) -> Run:
        return Run(self.site, host, f"cron.{next(self.numbers):05}", every)

    def prepare(self, kind: str, host: str, seconds: float) -> None:
        """The cooldown of this run outlasts the outage."""
        self.last = None
        if FAULTS[kind].column == "outage" and FAULTS[kind].everywhere:
            run = self.start(host, seconds + 1)
            if run.outcome(self.patience) is Outcome.RAN:
                self.last, self.next = run, time.monotonic() + run.every + SLACK * self.site.ttl

    def fire(self, host: str) -> None:
        self.due = self.start(host, 23 * 3600)

    def retry(self, run: Run, host: str, allowed: tuple[Outcome, ...]) -> bool:
        """Repeats a run while its outcome is allowed. Returns true once it has run."""
        end = time.monotonic() + self.patience
        while (outcome := Run(self.site, host, run.name, run.every).outcome(self.patience)) in allowed and time.monotonic() < end:
            time.sleep(0.2)
        return outcome is Outcome.RAN

    def judge(self, kind: str, host: str) -> None:
        """A busy machine only makes the next run later, and so cannot fail it. A grant that no process saw may hold the lock for a while."""
        if self.last:
            time.sleep(max(0, self.next - time.monotonic()))
            self.score.count_cron("after an outage")
            if not self.retry(self.last, host, (Outcome.FAILED,)):
                self.score.violate(f"skipped: {self.last.name} has --every {self.last.every:g}s, and did not run "
                                   f"{SLACK * self.site.ttl:g} s after that; {kind} came between the runs")
        assert self.due
        outcome = self.due.outcome(self.patience)
        self.score.count_cron("due during a fault")
        if outcome is Outcome.REFUSED:
            self.score.violate(f"skipped: the first run of {self.due.name} met a conflict during {kind}")
        elif outcome is Outcome.FAILED:
            self.score.count_cron("of those retried")
            if not self.retry(self.due, host, (Outcome.FAILED, Outcome.REFUSED)):
                self.score.violate(f"skipped: {self.due.name} failed during {kind}, and its cooldown refuses every retry")
