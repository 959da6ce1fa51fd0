"""One lock, and three contenders that run job after job under it. A job works until the proof ends it."""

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

from .recipes import Kind, Recipe
from .service import Service
from .site import Site

CONTENDERS = 3
BACK_OFF = 0.3  # seconds after a wrapper that ran no job
RELEASED = (0, 3, 4)  # the exit codes for done, not found and not yours


@dataclasses.dataclass
class Job:
    contender: "Contender"
    pid: int  # of the working process
    channel: socket.socket
    token: Optional[int] = None  # of its hold, once a fault is aimed at it
    dismissed: bool = False

    def works(self) -> bool:
        return not self.dismissed and stat_of(self.pid)[0] not in "ZX"

    def dismiss(self) -> None:
        self.dismissed = True
        with contextlib.suppress(OSError):
            self.channel.send(b"\n")


class Contender(threading.Thread):
    """Starts the recipe's wrapper again whenever all its processes have ended."""

    def __init__(self, contest: "Contest", host: str) -> None:
        super().__init__(daemon=True)
        self.contest, self.host, self.jobs = contest, host, 0
        self.label = contest.next_label()
        self.wrapper: Optional[subprocess.Popen[bytes]] = None  # it is not reaped, so its pid and group stay its own
        self.channel: Optional[socket.socket] = None
        self.mutex = threading.Lock()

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
                wrapper.wait()
            self.conclude(ran=self.jobs > before)

    def conclude(self, ran: bool) -> None:
        """Runs the last step of a pipeline. A pipeline with --reenter keeps its label and retries until its job has run.

        A `lokt lock` that ends while another job works cannot have the lease. It gets no `unlock`, so it must leave nothing.
        """
        contest = self.contest
        reenters = "--reenter" in contest.recipe.line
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
        grace = random.choice((1, 1, site.ttl + 1))  # the last is longer than a cluster can wait
        environment = {**site.environment(self.host), "NAME": contest.name, "REFEREE": str(contest.referee), "GRACE": str(grace),
                       "LABEL": str(self.label)}
        with self.mutex, open(contest.log, "ab") as log, contextlib.ExitStack() as stack:
            if contest.closed:
                return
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
            for word, pid, *remark in map(str.split, lines):
                self.contest.begin(Job(self, int(pid), channel), word == "overlaps", remark)

    def signal(self, number: int, group: bool) -> bool:
        """Returns false if no process got the signal."""
        with self.mutex:
            if not self.wrapper or (not group and stat_of(self.wrapper.pid)[0] == "Z"):
                return False
            (os.killpg if group else os.kill)(self.wrapper.pid, number)
            return True

    def close(self) -> None:
        self.signal(signal.SIGKILL, group=True)
        with self.mutex:
            if self.channel:
                self.channel.shutdown(socket.SHUT_WR)


class Contest:
    numbers = itertools.count(1)

    def __init__(self, site: Site, recipe: Recipe) -> None:
        self.site, self.recipe, self.name = site, recipe, f"{recipe.name}.{next(self.numbers):05}"
        self.referee, self.log = Path(site.directory, "referee", self.name), Path(site.directory, f"{recipe.name}.log")
        self.next_label = itertools.count(1).__next__
        self.closed = False
        self.lost_sessions = site.lost_sessions()  # before this lock was first used
        self.overlap = ""  # describes the first one
        self.jobs: list[Job] = []
        self.changed = threading.Condition()
        self.contenders = [Contender(self, host) for host, _ in zip(itertools.cycle(site.mounts), range(CONTENDERS))]
        for contender in self.contenders:
            contender.start()

    def begin(self, job: Job, overlaps: bool, remark: list[str]) -> None:
        with self.changed:
            self.jobs = self.working()
            if overlaps and not self.overlap:
                others = "".join(f" beside pid {other.pid} on {other.contender.host}" for other in self.jobs)
                self.overlap = " ".join([f"pid {job.pid} on {job.contender.host} began{others}", *remark])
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

    def starved_session(self) -> Optional[str]:
        """Names a session that has run out since this lock was first used. `guard` gives up a little before its host does."""
        if (lost := self.site.lost_sessions()) > self.lost_sessions:
            return str(lost)
        gave_up = f"{self.name}: the hold is lost (this host's session was not confirmed in time)"
        return self.name if gave_up.encode() in self.log.read_bytes() else None

    def target(self) -> str:
        return self.name if self.recipe.kind in (Kind.OPEN, Kind.LEASE) else f"run/{self.name}"

    def lokt(self, host: str, verb: str, *words: str) -> int:
        """Runs a command of lokt(1) on this lock, and returns its exit code."""
        with open(self.log, "ab") as log:
            return subprocess.call([f"{self.site.build}/lokt", verb, self.target(), *words], stdin=subprocess.DEVNULL,
                                   stdout=log, stderr=log, env=self.site.environment(host))

    def status(self, host: str) -> dict[str, Any]:
        """Returns what the host says about the lock. It tells the proof how long to wait, and never excuses a job."""
        name = self.target().replace("/", "%2F")
        with contextlib.suppress(OSError):
            return dict(json.loads(Path(self.site.mounts[host].path, f"status/{name}.json").read_bytes()))
        return {}

    def token(self, host: str) -> Optional[int]:
        return (self.status(host).get("holder") or {}).get("token")

    def has_waiter(self, host: str) -> bool:
        """Only Lokt's own locks have a queue. The libraries poll all the time."""
        return self.recipe.kind is Kind.SOFT or bool(self.status(host).get("waiters"))

    def force(self, host: str) -> bool:
        """Breaks the lock from this host, as an admin would."""
        if self.recipe.kind is Kind.SOFT:
            command("sh", "-c", 'rm -rf "$0".lock*', f"{self.site.run(host)}/{self.name}")
        else:
            command(f"{self.site.build}/lokt", "unlock", "--force", "--mount", self.site.mounts[host].path, self.target())
        return True

    def close(self) -> None:
        self.closed = True
        for contender in self.contenders:
            contender.close()
        if self.recipe.kind in (Kind.SOFT, Kind.LEASE) or "--every" in self.recipe.line:
            with contextlib.suppress(RuntimeError):  # only to save space
                self.force(next(iter(self.site.mounts)))
