"""A Lane tests one recipe (a way to run a job under a lock) against the faults. It uses a lock for any number of faults
that the recipe is safe against and at most one unsafe fault, and then switches to a new lock."""

import random
import signal
import time
from typing import Optional

from servers import until

from .contest import KILL_AFTER, Contender, Contest, Job
from .draw import draw
from .faults import UNMOUNTING
from .outcomes import Outcomes
from .recipes import Kind, Recipe
from .score import Score
from .site import Site
from .table import Answer, Loss

SIGNALS = [(number, group) for number in (signal.SIGTERM, signal.SIGKILL, signal.SIGINT, signal.SIGHUP) for group in (True, False)]
LINGER = 0.3  # seconds for a fault to take effect
PROMPTLY = 5  # seconds for what takes milliseconds on an idle machine
STAYS = 0.7  # the chance that a job which has survived a fault also meets the next one
REDRAWS = 0.4  # the chance that a drawn recipe gets a new lock, and so new flags, before a fault
RUSH = 12  # jobs in a round of a soft lock, whose races are between one job and the next


class Lane:
    def __init__(self, site: Site, score: Score, outcomes: Outcomes, recipe: Recipe, seed: int, patience: int) -> None:
        self.site, self.score, self.outcomes, self.pattern, self.patience = site, score, outcomes, recipe, patience
        self.random, self.dice = random.Random(seed), random.Random(seed + 1)  # timing does not change the order of the draws
        self.struck = 0.0  # when the last fault began
        self.signals = [SIGNALS[0]]  # the first one shows every `no` of its column
        self.begin()

    def begin(self) -> None:
        """Starts the contenders on a new lock."""
        self.recipe = draw(self.pattern, self.dice, self.site.guard_help) if self.pattern.drawn else self.pattern
        self.contest = Contest(self.site, self.recipe, self.judge_loss)
        self.outcomes.add(self.contest.lock)
        self.met: list[tuple[str, str]] = []  # the kind and the description of this lock's faults
        self.job: Optional[Job] = None  # the target of the next fault
        self.excused = Loss.NONE  # what an earlier fault may cost the present wrappers; a stricter fault needs new ones

    def replace(self) -> None:
        self.close()
        self.begin()

    def close(self) -> None:
        self.contest.close()
        with self.score.mutex:
            self.score.jobs += self.contest.begun()

    def violate(self, what: str) -> None:
        faults = ", ".join(text for _, text in self.met[-4:]) or "none"
        self.score.violate(f"{what}; lock {self.contest.title}; its last faults: {faults}")

    def judge_loss(self, contest: Contest, loss: Loss, kinds: list[str], text: str) -> None:
        """A kill or a skip needs a fault that the second table blames for it, or a machine that was measured to be too slow."""
        if self.score.allow(contest.recipe, loss, kinds):
            return
        now = time.monotonic()
        if why := self.site.gauge.starvation(now) or (self.site.long_restart() if contest.recipe.must_commit else None):
            self.score.note_starved(why, now)
        else:
            self.score.violate(f"{loss.value}: {text}; lock {contest.title}; the faults meanwhile: {', '.join(kinds[-4:]) or 'none'}")

    def is_clean(self) -> bool:
        """Any overlap is a violation here, since the lock has met only safe faults. A starved host is not a safe fault."""
        if self.contest.overlap and self.site.lab and self.score.tables.safety[self.recipe.row, "outage"] is not Answer.YES and \
                (why := self.site.gauge.starvation(self.contest.overlapped)):
            self.score.note_starved(why, self.contest.overlapped)
        elif self.contest.overlap:
            self.violate(f"overlap: {self.contest.overlap}")
            if self.met:
                with self.score.mutex:
                    self.score.overlaps[self.score.cell(self.recipe, self.met[-1][0])] += 1
        return not self.contest.overlap

    def may_be_stale(self) -> bool:
        """An unplanned outage can leave a lock file behind, as a planned one can."""
        return bool(self.site.lab) and self.score.tables.safety[self.recipe.row, "outage"] is Answer.STALE and \
            self.site.gauge.has_hitch(self.contest.created)

    def rotate(self, host: Optional[str], full: bool = True, strict: bool = True) -> bool:
        """Ends job after job until one works on the host. In a `full` round each contender has had one by then.

        Returns false if the lock must be replaced. An overlap is a violation only if `strict`.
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

        done = contest.wait(lambda: turn() or self.may_be_stale(), self.patience)
        if self.may_be_stale():
            return False
        if not done:
            self.violate(f"starvation: a contender had no job for {self.patience} s (see {contest.log.name})")
        return done and (not strict or self.is_clean())

    def prepare(self, kind: str, host: Optional[str] = None) -> None:
        """Waits until a job works on the host and another waits. Some jobs stay for several faults, such as a restart and a break."""
        if self.recipe.drawn and self.met and self.random.random() < REDRAWS:
            self.finish()
            self.begin()
        safe = self.score.answer(self.recipe, kind) is Answer.YES
        fresh = self.excused in (Loss.NONE, self.score.may_lose(self.recipe, kind))
        stays = safe and fresh and self.job and self.job.works() and host in (None, self.job.contender.host) and \
            (self.score.columns[kind] == "stall" or self.random.random() < STAYS)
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
        if self.job and (kind in UNMOUNTING or "--latest" in self.contest.recipe.line):
            self.contest.see_queue(self.job.contender.host)
        if self.job:
            self.job.token = self.job.token or self.contest.token(self.job.contender.host)
        return self.job is not None

    def endure(self, seconds: float) -> None:
        """Called while a fault of a host lasts."""
        time.sleep(seconds)

    def await_overlap(self, kind: str) -> None:
        """Waits for the first overlap in a cell that says `no`. If none comes, the storm repeats the fault."""
        self.contest.wait(lambda: self.contest.overlap or not self.job or not self.score.lacks_overlap(self.recipe, kind),
                          min(self.patience, self.site.ttl + 2 * PROMPTLY))

    def is_spoilt(self, kind: str) -> bool:
        """A stall proves nothing if the machine was starved meanwhile, since any kill was then excused."""
        return self.score.columns[kind] == "stall" and self.score.last_starved > self.struck

    def judge(self, kind: str, *others: str) -> None:
        """Called when the fault is over. Any others came with it, and have its column."""
        contest, answer, cell = self.contest, self.score.answer(self.recipe, kind), self.score.cell(self.recipe, kind)
        if answer is Answer.SECOND and self.job:
            self.await_end(self.job)
        elif self.job:
            self.linger(self.job)
        if answer is Answer.SECOND and contest.overlap and self.came_early():
            self.violate(f"overlap: {contest.overlap}, less than a second after the break")
        if answer is Answer.LOCAL and self.job and contest.overlap:
            self.try_locally(self.job)
        self.excused = self.score.may_lose(self.recipe, kind)
        blocked = answer is Answer.STALE and not contest.overlap and self.is_blocked()
        with self.score.mutex:
            for each in kind, *others:
                self.score.hits[self.recipe, each] += self.job is not None and not self.is_spoilt(kind)
            self.score.overlaps[cell] += answer is not Answer.YES and bool(contest.overlap)
            self.score.blocked[cell] += blocked
        if answer is not Answer.YES or not self.is_clean():
            self.replace()

    def came_early(self) -> bool:
        """Returns true if an overlap began in the second after a break. An older release, or a new server after a checkpoint, may not wait."""
        calm = all(self.site.calm_since(self.struck, host) > time.monotonic() - self.struck - 0.01 for host in self.site.mounts)
        return calm and not self.site.began_old and 0 <= self.contest.overlapped - self.struck < 0.9

    def linger(self, job: Job) -> None:
        """Keeps the job at work until a rival has its chance. If the lock was handed on, the rival only needs time to start."""
        contest, host = self.contest, job.contender.host
        contest.wait(lambda: contest.overlap, LINGER)
        contest.wait(lambda: contest.overlap or not job.works() or (contest.has_waiter(host) and contest.token(host) == job.token),
                     PROMPTLY, 0.03)

    def try_locally(self, job: Job) -> None:
        """The job has lost its lock. Ends the jobs of other hosts, until each rival on its own host has had a chance."""
        contest, host = self.contest, job.contender.host
        rivals = [contender for contender in contest.contenders if contender.host == host and contender is not job.contender]
        enough = contest.begun() + len(contest.contenders)

        def local() -> list[Job]:
            return [other for other in contest.working() if other.contender in rivals and job.works()]

        def turn() -> bool:
            for other in contest.working():
                if other.contender.host != host:
                    other.dismiss()
            return bool(local()) or contest.begun() >= enough

        if rivals and not contest.wait(turn, self.patience):
            self.violate(f"starvation: a lost lock on {host} has kept the other hosts out for {self.patience} s")
        for other in local():
            self.violate(f"overlap: pid {other.pid} began beside pid {job.pid} on their own host {host}")

    def await_end(self, job: Job) -> None:
        """The job never ends by itself. When it has been killed, all contenders must get the lock again.

        A host cannot learn of a break while the proof restarts its server, so that time does not count."""
        limit, begun = PROMPTLY + (KILL_AFTER if "$KILL_AFTER" in self.recipe.line else 0), time.monotonic()
        self.contest.wait(lambda: not job.works() or self.site.calm_since(begun, job.contender.host) > limit, limit + self.patience, 0.01)
        if not job.works():
            self.score.delays.setdefault(self.recipe.name, []).append(time.monotonic() - self.struck)
            self.outcomes.ask_last(job.contender.host, [self.contest.lock])
            self.rotate(None, strict=False)
            self.outcomes.ask_stats(job.contender.host, [self.contest.lock])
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
            self.contest.broken = True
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
