"""A Story is one random test of the board, with its own hosts, lock names and real runs of `lokt guard`. Each step also
updates the expected results in truth.py."""

import dataclasses
import itertools
import random
import signal
import subprocess
import time
from typing import Any, Optional

import servers
from machines import Host, slay, until
from truth import ADA, LABEL, ROOT, Freeze, Name

LIMITS = (8.5, 14.5, 26.5)
REFUSED = 99
SESSION_TTL = 60  # seconds; so long that a slow machine loses no session
SHARED_LINE = 1.2  # seconds. Refusals within one second share a line of the log, and so would lose their hours.
marks = itertools.count()


def duration(hours):
    return f"{hours * 60:.0f}m"


@dataclasses.dataclass
class Run:
    """A run of guard that has got the lock."""

    user: int
    host: Host
    mark: str
    process: Any
    said: str  # the first line of its output
    leased: bool  # it has a cluster's lease of --grace
    code: Optional[int] = None  # the command's, once that has ended
    ended: int = 0


class Job(Name):
    """A name, with its crontab lines and its processes."""

    def __init__(self, name, users, limit):
        super().__init__(name)
        self.limits = dict.fromkeys(users, limit)  # each user's --overdue-after
        self.run: Optional[Run] = None
        self.lease: Optional[int] = None  # the user of a plain lease
        self.refused_at = {ROOT: 0.0, ADA: 0.0}  # each user's last refusal during a freeze, by time.monotonic()
        self.diary: list[str] = []

    @property
    def busy(self):
        return self.run is not None or self.lease is not None


class Story:
    def __init__(self, lab, seed, hosts, names):
        self.lab, self.seed, self.size, self.random = lab, seed, hosts, random.Random(seed)
        self.now, self.mounts, self.old_kernel = 0, 0, seed % 2 == 1
        self.hosts: list[Host] = []
        lab.uptime = 0
        self.clock(0)
        self.mount()
        users = itertools.cycle([(ROOT,), (ADA,), (ROOT, ADA)])
        self.jobs = [Job(f"job{number}", next(users), self.random.choice(LIMITS)) for number in range(names)]
        for job in self.jobs:
            for user in job.limits:
                self.once(job, user, 0)

    def mount(self):
        """Starts a new lock service."""
        self.mounts += 1
        service = f"s{self.seed}-{self.mounts}"
        cluster = f",cluster={service},etcd={self.lab.etcd},session_ttl={SESSION_TTL}s,host=h{{}}" if self.lab.etcd else ""
        self.hosts = [Host(self.lab, self.lab.folder / service / f"h{number}", cluster.format(number), self.old_kernel)
                      for number in range(self.size)]

    def close(self):
        for job in self.jobs:
            if job.run:
                self.kill(job.run)
        for host in self.hosts:
            host.stop(crash=True)

    def host(self):
        return self.random.choice(self.hosts)

    def note(self, text, job=None):
        for each in [job] if job else self.jobs:
            each.diary.append(f"{self.now:4} h  {text}")

    def lokt(self, job, *words, user=ROOT, codes=(0,)):
        self.note(f"user {user}: lokt {' '.join(words)}", job)
        return self.host().run("lokt", *words, user=user, codes=codes)[0]

    def clock(self, hours):
        """Sets the time of day on all hosts."""
        self.hours, self.lab.wall = hours, hours * 3600
        self.clocks_show(self.hosts)

    def clocks_show(self, living):
        """Passes the lab's clocks on. A cluster has the median of the last reports of its hosts."""
        self.lab.faults_write(self.lab.folder / "clock")
        for host in self.hosts:
            host.faults()
        for host in living * 2 if self.lab.etcd else []:
            host.grants()

    def session_end(self, dead):
        """Lets time pass until a cluster has ended a dead host's session. The others commit meanwhile, and so keep theirs."""
        living = [host for host in self.hosts if host is not dead]

        def gone():
            self.lab.wall += SESSION_TTL // 10
            self.lab.uptime += SESSION_TTL // 10
            self.clocks_show(living)
            return not any(host.sees_session(dead) for host in living)

        if self.lab.etcd:
            until(f"the session of {dead.folder.name} has ended", gone)

    def wait(self, hours):
        self.now += hours
        self.clock(self.now)

    def settle(self):
        for job in self.jobs:
            job.settle(self.now)

    def guard(self, job, user, flags=(), watched=True):
        """Returns the words of a crontab line, up to its command."""
        watch = ["--overdue-after", duration(job.limits[user])] if watched else []
        return ["lokt", "guard", job.name, "--try", "-q", "-E", str(REFUSED), *watch, *flags, "--"]

    def start(self, job, user, script, flags=(), watched=True, wrapper=()):
        """Starts a script that first prints a line. Returns its run, or None if the lock was refused."""
        marked = watched or "--every" in flags
        passes = LABEL if "--ignore-freeze" in flags else None
        free = not job.busy and all(passes and freeze.label == passes for freeze in job.freezes)
        words = [*wrapper, *self.guard(job, user, flags, watched), "sh", "-c", script]
        host, mark = self.host(), f"run{next(marks)}"
        self.note(f"user {user} on {host.folder.name}: {' '.join(words)}{'' if free else '  (refused)'}", job)
        if job.freezes and not free:
            time.sleep(max(0, job.refused_at[user] + SHARED_LINE - time.monotonic()))
        with open(self.lab.folder / "guard.log", "a") as log:
            process = host.popen(words, user, mark, stdin=subprocess.PIPE, stderr=log)
        said = process.stdout.readline()
        if bool(said) != free or not free and process.wait(servers.PATIENCE) != REFUSED:
            raise RuntimeError(f"a start of {job.name} was {'granted' if said else f'refused with {process.wait()}'}, against the rules")
        if watched and not job.declared:
            job.watch(user, job.limits[user])
        if not free:
            if job.freezes:
                job.refused_at[user] = time.monotonic()
            if job.is_run(user, marked):
                job.refuse(user, passes)
            return None
        job.marked = marked
        job.run, job.holder = Run(user, host, mark, process, said.strip(), "--grace" in flags and bool(self.lab.etcd)), user
        return job.run

    def command_ends(self, job, code, stopped=False):
        """Waits until guard has returned with this code. A failure counts at once, and a run that SIGTERM has `stopped` is one."""
        run = job.run
        if run.process.wait(servers.PATIENCE) != code:
            raise RuntimeError(f"guard of {job.name} exited with {run.process.returncode}, not {code}")
        run.code, run.ended = 128 + signal.SIGTERM if stopped else code, self.hours
        if run.code != 0 and job.is_run(run.user, job.marked):
            job.fail(run.user)

    def hold_ends(self, job, seen=True):
        """Waits until the lock is free. A success counts then. `seen` is false if Lokt may have missed the outcome."""
        run, job.run, job.holder = job.run, None, None
        self.await_free(job)
        if not job.is_run(run.user, job.marked):
            return
        if run.code is None:
            job.fail(run.user)
        elif run.code == 0:
            (job.succeed if seen else job.succeed_unseen)(run.user, run.ended)

    def await_free(self, job):
        for host in self.hosts:
            host.catch_up()
            until(f"{job.name} is free", lambda: not host.held(job.name))

    def once(self, job, user, code, flags=(), watched=True):
        """A run that leaves nothing behind."""
        if self.start(job, user, f"echo; exit {code}", flags, watched):
            self.command_ends(job, code)
            self.hold_ends(job)

    def kill(self, run):
        slay(run.mark)
        run.process.wait()

    def killed(self, job):
        """Follows the kill of all processes of a run. A lease of --grace outlives them, until a person breaks it."""
        if job.run.leased:
            self.lokt(job, "unlock", job.name, "--force")
        self.hold_ends(job, seen=False)

    def freeze(self, job, user=ROOT, label=None):
        """Freezes a job's name, or all names."""
        freeze = Freeze(job.name if job else "*", user, self.now, label)
        self.lokt(job, "freeze", freeze.target, "30d", *(["--label", label] if label else []), user=user)
        for each in [job] if job else self.jobs:
            each.freezes.append(freeze)

    def thaw(self, freeze):
        jobs = [job for job in self.jobs if freeze in job.freezes]
        label = ["--label", freeze.label] if freeze.label else ["--force"]
        self.lokt(jobs[0] if freeze.target != "*" else None, "unfreeze", freeze.target, *label)
        for job in jobs:
            job.freezes.remove(freeze)
            job.settle(self.now)
