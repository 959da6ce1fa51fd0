"""One recipe on its way through the faults. A lock meets any number of safe faults, then at most one other, and is replaced."""

import random
import signal
import time
from typing import Optional

from servers import until

from .contest import Contender, Contest, Job
from .recipes import Kind, Recipe
from .score import Score
from .site import Site
from .table import Answer

SIGNALS = [(number, group) for number in (signal.SIGTERM, signal.SIGKILL, signal.SIGINT, signal.SIGHUP) for group in (True, False)]
LINGER = 0.3  # seconds for a fault to take effect
PROMPTLY = 5  # seconds for what takes milliseconds on an idle machine
RUSH = 12  # jobs in a round of a soft lock, whose races are between one job and the next


class Lane:
    def __init__(self, site: Site, score: Score, recipe: Recipe, seed: int, patience: int) -> None:
        self.site, self.score, self.recipe, self.patience = site, score, recipe, patience
        self.random = random.Random(seed)
        self.struck = 0.0  # when the last fault began
        self.signals = [SIGNALS[0]]  # the first one shows every `no` of its column
        self.begin()

    def begin(self) -> None:
        """Starts the contenders on a new lock."""
        self.contest = Contest(self.site, self.recipe)
        self.met: list[tuple[str, str]] = []  # the kind and the description of this lock's faults
        self.job: Optional[Job] = None  # the target of the next fault

    def replace(self) -> None:
        self.close()
        self.begin()

    def close(self) -> None:
        self.contest.close()
        with self.score.mutex:
            self.score.jobs += self.contest.begun()

    def violate(self, what: str) -> None:
        faults = ", ".join(text for _, text in self.met[-4:]) or "none"
        self.score.violate(f"{what}; lock {self.contest.name}; its last faults: {faults}")

    def is_clean(self) -> bool:
        """Any overlap is a violation here, since the lock has met only safe faults. A starved host is not a safe fault."""
        if self.contest.overlap and self.score.table[self.recipe.row, "host"] is not Answer.YES and \
                (session := self.contest.starved_session()):
            self.score.note_starved(session)
        elif self.contest.overlap:
            self.violate(f"overlap: {self.contest.overlap}")
            if self.met:
                with self.score.mutex:
                    self.score.overlaps[self.score.cell(self.recipe, self.met[-1][0])] += 1
        return not self.contest.overlap

    def rotate(self, host: Optional[str], full: bool = True, strict: bool = True) -> bool:
        """Ends job after job until one works on the host. In a `full` round each contender has had one by then.

        Returns false after a violation. An overlap is one only if `strict`.
        """
        contest = self.contest
        before = {contender: contender.jobs if self.met else 0 for contender in contest.contenders if full}
        enough = contest.begun() + (RUSH if full and self.recipe.kind is Kind.SOFT else 0)

        def turn() -> bool:
            served = contest.begun() >= enough and all(contender.jobs > jobs for contender, jobs in before.items())
            working = contest.working()
            for job in working[:len(working) + 1 - self.recipe.slots]:  # a slot changes hands while the other one is in use
                if served and host in (None, job.contender.host):
                    self.job = job
                    return True
                job.dismiss()
            return strict and bool(contest.overlap)

        done = contest.wait(turn, self.patience)
        if not done:
            self.violate(f"starvation: a contender had no job for {self.patience} s (see {contest.log.name})")
        return done and (not strict or self.is_clean())

    def prepare(self, kind: str, host: Optional[str] = None) -> None:
        """Waits until a job works on the host and another waits. Some jobs stay for several faults, such as a restart and a break."""
        safe = self.score.answer(self.recipe, kind) in (Answer.YES, Answer.LATE)
        stays = safe and self.job and self.job.works() and host in (None, self.job.contender.host) and self.random.random() < 0.6
        if not (self.is_clean() and (stays or self.rotate(host, full=safe or bool(self.met))) and self.await_waiter()):
            self.replace()

    def await_waiter(self) -> bool:
        assert self.job
        contest, host = self.contest, self.job.contender.host
        if not (waits := contest.wait(lambda: contest.overlap or contest.has_waiter(host), self.patience, 0.03)):
            self.violate(f"starvation: no contender has queued for {self.patience} s")
        return waits

    def meet(self, kind: str, text: str) -> bool:
        """Called just before a fault. Returns false if there is no job for it to hit."""
        if not self.is_clean():
            self.replace()
        self.met.append((kind, text))
        self.contest.note(text)
        self.struck = time.monotonic()
        if self.job and not self.job.works():
            self.job = None
        if self.job:
            self.job.token = self.job.token or self.contest.token(self.job.contender.host)
        return self.job is not None

    def endure(self, seconds: float) -> None:
        """Called while a fault of a host lasts."""
        time.sleep(seconds)

    def await_overlap(self, kind: str) -> None:
        """Waits for the first overlap in a cell that says `no`. If none comes, the storm repeats the fault."""
        self.contest.wait(lambda: self.contest.overlap or not self.job or not self.score.lacks_overlap(self.recipe, kind),
                          min(self.patience, 3 * PROMPTLY))

    def judge(self, kind: str) -> None:
        """Called when the fault is over."""
        contest, answer, cell = self.contest, self.score.answer(self.recipe, kind), self.score.cell(self.recipe, kind)
        if answer is Answer.LATE and self.job:
            self.await_end(self.job)
        elif self.job:
            self.linger(self.job)
        blocked = answer is Answer.STALE and not contest.overlap and self.is_blocked()
        with self.score.mutex:
            self.score.hits[self.recipe, kind] += self.job is not None
            self.score.overlaps[cell] += answer is not Answer.YES and bool(contest.overlap)
            self.score.blocked[cell] += blocked
        if answer is not Answer.YES or not self.is_clean():
            self.replace()

    def linger(self, job: Job) -> None:
        """Keeps the job at work until a rival has its chance. If the lock was handed on, the rival only needs time to start."""
        contest, host = self.contest, job.contender.host
        contest.wait(lambda: contest.overlap, LINGER)
        contest.wait(lambda: contest.overlap or not job.works() or (contest.has_waiter(host) and contest.token(host) == job.token),
                     PROMPTLY, 0.03)

    def await_end(self, job: Job) -> None:
        """The job never ends by itself. When it has been killed, all contenders must get the lock again."""
        limit = PROMPTLY + (self.site.ttl + 1 if "$GRACE" in self.recipe.line else 0)
        if self.contest.wait(lambda: not job.works(), limit, 0.01):
            self.score.delays.setdefault(self.recipe.name, []).append(time.monotonic() - self.struck)
            self.rotate(None, strict=False)
        else:
            self.violate(f"not ended: pid {job.pid} still works {limit} s after it lost its lock")

    def is_blocked(self) -> bool:
        begun = self.contest.begun()
        for job in self.contest.working():
            job.dismiss()
        return not self.contest.wait(lambda: self.contest.begun() > begun, 1)

    def victim(self, job: Job) -> Contender:
        return job.contender

    def send_signal(self) -> None:
        self.signals = self.signals or self.random.sample(SIGNALS, len(SIGNALS))
        number, group = self.signals.pop()
        self.prepare("signal")
        if self.meet("signal", f"{number.name} to the {'group' if group else 'wrapper'}") and self.job:
            if self.victim(self.job).signal(number, group):
                self.score.count("signal")
                if (number, group) == SIGNALS[0]:
                    self.await_overlap("signal")
            else:
                self.job = None
        self.judge("signal")

    def signal_blindly(self) -> None:
        """Hits a wrapper while it waits, starts its command or ends. That is a fault, but proves no cell."""
        if self.score.answer(self.recipe, "signal") is not Answer.YES:
            return
        number, group = self.random.choice(SIGNALS)
        self.meet("signal", f"{number.name} to a {'group' if group else 'wrapper'} during a hand-over")
        for job in self.contest.working():
            job.dismiss()
        time.sleep(self.random.choice((0, 0.003, 0.01, 0.05)) * self.random.random())
        if self.random.choice(self.contest.contenders).signal(number, group):
            self.score.count("signal")
        self.job = None

    def force(self, host: str) -> bool:
        return self.contest.force(host)

    def break_lock(self) -> None:
        self.prepare("break")
        if self.meet("break", "break"):
            host = self.random.choice(list(self.site.mounts))
            until(f"{self.contest.name} is broken", lambda: self.force(host))
            self.score.count("break")
            self.await_overlap("break")
        self.judge("break")

    def finish(self) -> None:
        """Shows that the last faults have starved no contender."""
        if self.met:
            self.rotate(None)
        else:
            self.is_clean()
        self.close()
