"""Runs threads that compete for one lock, each starting job after job under it. A job runs until the test ends it."""

import contextlib
import dataclasses
import itertools
import json
import os
import random
import signal
import socket
import subprocess
import threading
import time
from pathlib import Path
from typing import Any, Callable, Optional

from process import stat_of
from servers import command

from .faults import UNMOUNTING
from .outcomes import Lock, Run
from .recipes import Kind, Recipe
from .service import Service
from .site import Site
from .table import Loss

CONTENDERS = 3  # on a cluster the first host has one more, so that a fault meets a job and a waiter there
KILL_AFTER = 3  # seconds; longer than a host that is cut off can wait
BACK_OFF = 0.3  # seconds after a wrapper that ran no job
RELEASED = (0, 3, 4)  # the exit codes for done, not found and not yours
KILLED = 128 + signal.SIGKILL  # guard's exit code after it has started its command and killed it
INTENDED = {"--latest": 2, "--max-time 1s": 124}  # with this flag and exit code, `guard` may end before its job reports
ENDINGS = ["0", "0", "7", "KILL"]  # see `work`


@dataclasses.dataclass
class Job:
    contender: "Contender"
    pid: int  # of the working process
    channel: socket.socket
    ending: str = "0"  # what the proof answers
    token: Optional[int] = None  # of its hold, once a fault is aimed at it
    dismissed: bool = False
    begun: float = dataclasses.field(default_factory=time.monotonic)

    def works(self) -> bool:
        return not self.dismissed and stat_of(self.pid)[0] not in "ZX"

    def dismiss(self) -> None:
        self.dismissed = True
        with contextlib.suppress(OSError):
            self.channel.send(f"{self.ending}\n".encode())


class Contender(threading.Thread):
    """Starts the recipe's wrapper again whenever all its processes have ended."""

    def __init__(self, contest: "Contest", host: str) -> None:
        super().__init__(daemon=True)
        self.contest, self.host, self.jobs = contest, host, 0
        self.label = contest.next_label()
        self.wrapper: Optional[subprocess.Popen[bytes]] = None  # it is not reaped, so its pid and group stay its own
        self.channel: Optional[socket.socket] = None
        self.mutex = threading.Lock()
        self.job: Optional[Job] = None  # the wrapper's last one
        self.record: Optional[Run] = None  # of that job, if `guard` logs its outcome
        self.since = 0.0  # when the wrapper began to wait
        self.signalled = False  # the proof has signalled this wrapper
        self.queued = False  # the proof has seen this wrapper in the queue

    def run(self) -> None:
        while not self.contest.closed:
            before = self.jobs
            ours, theirs = socket.socketpair()
            with ours:
                with theirs:
                    self.launch(ours, theirs)
                self.listen(ours)
                with self.mutex:
                    wrapper, self.wrapper, self.channel = self.wrapper, None, None
            if wrapper:
                self.audit(code := wrapper.wait())
                self.seal(code)
            self.conclude(ran=self.jobs > before)

    def audit(self, code: int) -> None:
        """Reports a wrapper that has ended although the proof did not end its job. A library's loop never ends."""
        self.audit_job()
        recipe = self.contest.recipe
        intended = any(flag in recipe.line and code == its_code for flag, its_code in INTENDED.items())
        if not self.job and (code == KILLED and "guard" in recipe.line or code == 0 and recipe.leaves):
            self.report(Loss.KILL, self.since, f"guard on {self.host} killed its job before that could report")
        elif (not self.job or recipe.kind is Kind.SOFT) and self.is_due() and not intended:
            self.report(Loss.SKIP, self.since, f"a wrapper on {self.host} exited with {code} instead of running its job")

    def seal(self, code: int) -> None:
        """Completes the truth about the wrapper's run. Work that outlasts its --max-time is bad, however it ends."""
        if (record := self.record) and not self.contest.closed:
            record.signalled, record.broken = self.signalled, self.contest.broken
            record.ending = "124" if code == 124 and record.ending == "0" else record.ending
            record.ended = time.monotonic()
        if not self.job and not self.signalled:
            self.contest.lock.idle.append(self.since)
        self.record = None

    def is_due(self) -> bool:
        """Any wrapper fails if it begins without a mount. So around such a fault it counts only if it was seen to wait or to work.
        So does a cluster's request with --latest, which fails if a rival comes while it is delayed."""
        if self.queued or self.job:
            return True
        if "--latest" in self.contest.recipe.line and len(self.contest.site.all) > 1:
            return False
        return UNMOUNTING.isdisjoint(self.contest.site.faults_since(self.since, self.host))

    def audit_job(self) -> None:
        if (job := self.job) and not job.works() and not job.dismissed:
            job.dismissed = True
            if "--max-time 1s" not in self.contest.recipe.line:
                self.report(Loss.KILL, job.begun, f"pid {job.pid} on {self.host} did not get to the end of its work")

    def report(self, loss: Loss, since: float, text: str) -> None:
        contest = self.contest
        if not (self.signalled or contest.closed or contest.broken):
            contest.note(f"{loss.value} {self.host}")
            contest.on_loss(contest, loss, contest.site.faults_since(since, self.host), text)

    def conclude(self, ran: bool) -> None:
        """Runs the last step of a pipeline. A pipeline with --reenter keeps its label and retries until its job has run.

        A `lokt lock` that ends while another job works cannot have the lease. It gets no `unlock`, so it must leave nothing.
        """
        contest = self.contest
        reenters = contest.recipe.kind is Kind.LEASE and "--reenter" in contest.recipe.line
        if contest.recipe.kind is Kind.LEASE and (ran or not (reenters or contest.working())):
            hosts = list(contest.site.mounts) if reenters else [self.host]
            while not contest.closed and contest.lokt(random.choice(hosts), "unlock", "--owner", str(self.label)) not in RELEASED:
                time.sleep(BACK_OFF)
        if not ran:
            time.sleep(BACK_OFF)
        if ran or not reenters:
            self.label = contest.next_label()

    def launch(self, ours: socket.socket, theirs: socket.socket) -> None:
        contest, site = self.contest, self.contest.site
        kill_after = random.choice((1, 1, KILL_AFTER))
        environment = {**site.environment(self.host), "NAME": contest.name, "REFEREE": str(contest.referee),
                       "KILL_AFTER": str(kill_after), "LABEL": str(self.label)}
        with self.mutex, open(contest.log, "ab") as log, contextlib.ExitStack() as stack:
            if contest.closed:
                return
            self.job, self.since, self.signalled, self.queued = None, time.monotonic(), False, False
            stdin = subprocess.DEVNULL
            if "submit" in contest.recipe.line:
                service = Service(theirs, contest.log, environment)
                stdin = stack.enter_context(service.client).fileno()
                service.start()
            self.channel, self.wrapper = ours, subprocess.Popen(
                ["/bin/sh", "-c", contest.recipe.line], stdin=stdin, stdout=theirs.fileno(), stderr=log, start_new_session=True,
                env=environment)

    def listen(self, channel: socket.socket) -> None:
        with contextlib.suppress(ConnectionResetError), channel.makefile() as lines:
            for word, pid, detail, *remark in map(str.split, lines):
                if word != "ends":
                    self.job = Job(self, int(pid), channel, dismissed=bool(remark))  # with a remark it does not stay to work
                    self.enrol(self.job, int(detail))
                    self.since = self.job.begun
                    self.contest.begin(self.job, word == "overlaps", remark)
                elif self.record:
                    self.record.ending = detail
                    self.contest.note(f"ends {pid} token {self.record.token} with {detail}")

    def enrol(self, job: Job, token: int) -> None:
        recipe = self.contest.recipe
        if token and recipe.has_outcome:
            self.record = self.contest.lock.runs[token] = Run(token, self.host, self.since)
            job.ending = "0" if recipe.leaves or recipe.hides else random.choice(ENDINGS)

    def signal(self, number: int, group: bool) -> bool:
        """Returns false if no process got the signal."""
        with self.mutex:
            if not self.wrapper or (not group and stat_of(self.wrapper.pid)[0] == "Z"):
                return False
            self.signalled = True
            if not self.job:
                self.contest.lock.idle.append(time.monotonic())
            (os.killpg if group else os.kill)(self.wrapper.pid, number)
            return True

    def close(self) -> None:
        self.signal(signal.SIGKILL, group=True)
        with self.mutex:
            if self.channel:
                self.channel.shutdown(socket.SHUT_WR)


class Contest:
    numbers = itertools.count(1)

    def __init__(self, site: Site, recipe: Recipe, on_loss: Callable[["Contest", Loss, list[str], str], None]) -> None:
        """`on_loss` gets each kill and each skip, with the faults that its job or wrapper has met."""
        self.site, self.recipe, self.name = site, recipe, f"{recipe.name}.{next(self.numbers):05}"
        self.title = f"{self.name} ({recipe.line})" if recipe.drawn else self.name
        self.on_loss, self.lock = on_loss, Lock(self.name, self.title, recipe)
        self.referee, self.log = Path(site.directory, "referee", self.name), Path(site.directory, f"{recipe.name}.log")
        self.next_label = itertools.count(1).__next__
        self.closed = self.broken = False
        self.created = time.monotonic()
        self.overlap = ""  # describes the first one
        self.overlapped = 0.0  # when that began
        self.jobs: list[Job] = []
        self.changed = threading.Condition()
        hosts = itertools.islice(itertools.cycle(site.mounts), CONTENDERS + bool(site.lab))
        self.contenders = [Contender(self, host) for host in hosts]
        if recipe.drawn:
            with open(self.log, "a") as log:
                print(self.title, file=log)
        for contender in self.contenders:
            contender.start()

    def begin(self, job: Job, overlaps: bool, remark: list[str]) -> None:
        with self.changed:
            self.jobs = self.working()
            if overlaps and not self.overlap:
                others = "".join(f" beside pid {other.pid} on {other.contender.host}" for other in self.jobs)
                self.overlap = " ".join([f"pid {job.pid} on {job.contender.host} began{others}", *remark])
                self.overlapped = job.begun
            self.jobs.append(job)
            job.contender.jobs += 1
            self.changed.notify_all()
        self.note(f"{'overlaps' if overlaps else 'works'} {job.pid} {job.contender.host}")

    def note(self, text: str) -> None:
        self.site.diary.write(f"{self.name} {text}")

    def working(self) -> list[Job]:
        with self.changed:
            return [job for job in self.jobs if job.works()]

    def wait(self, state: Callable[[], object], seconds: float, poll: float = 0.1) -> bool:
        """Returns false if the state is not reached in time."""
        end = time.monotonic() + seconds
        while True:
            begun = self.begun()
            if state():
                return True
            if (left := end - time.monotonic()) <= 0:
                return False
            with self.changed:
                self.changed.wait_for(lambda: self.begun() != begun, min(left, poll))

    def begun(self) -> int:
        return sum(contender.jobs for contender in self.contenders)

    def target(self) -> str:
        return self.name if self.recipe.kind in (Kind.OPEN, Kind.LEASE) else f"run/{self.name}"

    def lokt(self, host: str, verb: str, *words: str) -> int:
        """Runs a command of lokt(1) on this lock, and returns its exit code."""
        with open(self.log, "ab") as log:
            return subprocess.call([f"{self.site.build}/lokt", verb, self.target(), *words], stdin=subprocess.DEVNULL,
                                   stdout=log, stderr=log, env=self.site.environment(host))

    def status(self, host: str) -> dict[str, Any]:
        """Returns what the host says about the lock. It tells the proof how long to wait, and never excuses an overlap."""
        name = self.target().replace("/", "%2F")
        with contextlib.suppress(OSError):
            return dict(json.loads(Path(self.site.mounts[host].path, f"status/{name}.json").read_bytes()))
        return {}

    def token(self, host: str) -> Optional[int]:
        return (self.status(host).get("holder") or {}).get("token")

    def has_waiter(self, host: str) -> bool:
        """Only Lokt's own locks have a queue. The libraries poll all the time."""
        return self.recipe.kind is Kind.SOFT or bool(self.status(host).get("waiters"))

    def see_queue(self, host: str) -> None:
        """Marks the wrappers that wait. A waiter's environment has the label of its contender."""
        wrappers = {f"LABEL={contender.label}".encode(): (contender, contender.wrapper) for contender in self.contenders}
        for waiter in self.status(host).get("waiters", []):
            with contextlib.suppress(OSError):
                for label in wrappers.keys() & Path(f"/proc/{waiter['pid']}/environ").read_bytes().split(b"\0"):
                    contender, wrapper = wrappers[label]
                    with contender.mutex:
                        contender.queued = contender.wrapper is wrapper

    def force(self, host: str) -> bool:
        """Breaks the lock from this host, as an admin would."""
        if self.recipe.kind is Kind.SOFT:
            command("sh", "-c", 'rm -rf "$0".lock*', f"{self.site.run(host)}/{self.name}")
        else:
            command(f"{self.site.build}/lokt", "unlock", "--force", "--mount", self.site.mounts[host].path, self.target())
        return True

    def close(self) -> None:
        for contender in self.contenders:
            contender.audit_job()
        self.closed = True
        for contender in self.contenders:
            contender.close()
        if self.recipe.kind in (Kind.SOFT, Kind.LEASE) or "--every" in self.recipe.line:
            with contextlib.suppress(RuntimeError):  # only to save space
                self.force(next(iter(self.site.mounts)))
