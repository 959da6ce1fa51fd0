"""Sets up the test environment: one host or a cluster, a tmpfs for the kernel locks that detect overlapping jobs, and a
record of which fault hit which host when."""

import contextlib
import dataclasses
import functools
import math
import os
import shutil
import time
from pathlib import Path
from typing import Iterator, Optional

from hosts.etcd import MEMBERS
from mount import Mount
from process import Diary
from servers import CACHE, command

from .cluster import Cluster
from .disk import Disk
from .gauge import Gauge
from .recipes import WATCH_MS

JOBS = Path(__file__).resolve().parent
WORKING = 3  # hosts with jobs. Any others join first and stay elders, so that hosts with jobs beat.

# Debian's Python has the libraries, so it comes first, as in tests/stories/programs. Its Node is too old, so jobs get the default one.
DEFAULT_NODE = shutil.which("node") or "node"
PROGRAMS = {"PATH": f"/usr/bin:/bin:{os.environ.get('PATH', '')}", "NODE_PATH": f"/usr/share/nodejs:{CACHE}/root/usr/share/nodejs",
            "PYTHONPATH": f"{CACHE}/root/usr/lib/python3/dist-packages"}


def tmpfs(path: str) -> str:
    command("mount", "-t", "tmpfs", "none", path, "-o", "X-mount.mkdir,mode=700")
    return path


def favour(pid: int) -> None:
    """Gives more CPU to the session of this process. The kernel may otherwise give as much to each wrapper's session."""
    with contextlib.suppress(OSError):
        Path(f"/proc/{pid}/autogroup").write_text("-10")


@dataclasses.dataclass
class Episode:
    """A fault, from just before it began until its hosts granted locks again."""

    kind: str
    hosts: list[str]
    begun: float
    ended: float = math.inf


class Site:
    def __init__(self, directory: str, build: str, hosts: int, ttl: int, old: Optional[str]) -> None:
        """The hosts begin on the daemon `old`, if there is one."""
        self.began_old = old is not None
        self.directory, self.build, self.ttl = directory, build, ttl
        self.grace_ms = max(5000, 800 * ttl)
        self.guard_help = command(f"{build}/lokt", "guard", "--help")
        self.has_records = "--overdue-after" in self.guard_help
        self.lab: Optional[Cluster] = None
        self.disk: Optional[Disk] = None
        self.all: dict[str, Mount] = {}
        self.episodes: list[Episode] = []
        self.diary = Diary(f"{directory}/diary")
        self.memory = [tmpfs(f"{directory}/{name}") for name in ("referee", "states")]  # a busy disk must not kill a job
        favour(os.getpid())
        if hosts == 1:
            self.start_host(old)
        else:
            self.start_cluster(hosts, old)
        self.mounts = dict(list(self.all.items())[-WORKING:])  # the hosts with jobs
        probes = [functools.partial(self.cluster.etcd.is_healthy, member) for member in MEMBERS if hosts > 1]
        self.gauge = Gauge(ttl, self.all.values(), probes)
        self.programs = f"{directory}/bin"
        os.mkdir(self.programs)
        os.symlink(f"{build}/lokt", f"{self.programs}/lokt")
        os.symlink(DEFAULT_NODE, f"{self.programs}/node")
        for program in "work", "submit":
            os.symlink(JOBS / program, f"{self.programs}/{program}")
        for host, mount in self.mounts.items():
            os.symlink(f"{mount.path}/run", self.run(host))

    def start_host(self, old: Optional[str]) -> None:
        os.mkdir(f"{self.directory}/h1")
        self.all["h1"] = mount = Mount(old or f"{self.build}/loktfs", f"{self.directory}/h1", "audit_max=64M,allow_other", self.diary, "h1")
        mount.state = f"{self.directory}/states/h1"
        mount.start()
        favour(mount.server)

    def start_cluster(self, hosts: int, old: Optional[str]) -> None:
        states = f"{self.directory}/states"
        self.memory += [tmpfs(f"{self.directory}/{name}") for name in ("image", *MEMBERS)]
        with contextlib.suppress(RuntimeError, OSError):
            self.disk = Disk(f"{self.directory}/image/ext4", states)
            self.memory.append(states)
        self.lab = Cluster(self.directory, self.build, self.ttl, hosts, states, old)
        self.all.update(self.lab.hosts)

    @property
    def cluster(self) -> Cluster:
        assert self.lab
        return self.lab

    def run(self, host: str) -> str:
        """Returns a link to run/. Newer versions of filelock would create that folder in the bare mount point."""
        return f"{self.directory}/{host}/run"

    def environment(self, host: str) -> dict[str, str]:
        return {**os.environ, **PROGRAMS, "PATH": f"{self.programs}:{PROGRAMS['PATH']}", "JOBS": str(JOBS), "TTL": str(self.ttl),
                "GRACE": f"{self.grace_ms}ms", "POLL": "0.125" if self.lab else "0.05",  # a cluster commits each poll
                "LOKT_MOUNT": self.mounts[host].path, "RUN": self.run(host), "HOME": str(self.directory),
                "WATCH": f"--overdue-after {WATCH_MS}ms" if self.has_records else ""}

    def adopt_successor(self, host: str) -> None:
        """The host's next upgrade or mount runs the newer daemon."""
        if self.lab:
            self.lab.hosts[host].adopt_successor()
        else:
            self.all[host].command = [f"{self.build}/loktfs"]

    def lost_sessions(self) -> int:
        """Returns how often a running host has said that its session is over."""
        return sum(Path(self.directory, host, "daemon.log").read_text().count("all locks of this host are lost") for host in self.mounts)

    def resume(self, host: str) -> None:
        """Waits until the host grants locks again."""
        self.all[host].look()
        favour(self.all[host].server)
        if self.lab:
            self.lab.hosts[host].grant()

    @contextlib.contextmanager
    def episode(self, kind: str, hosts: list[str]) -> Iterator[None]:
        self.episodes.append(episode := Episode(kind, hosts, time.monotonic()))
        yield
        episode.ended = time.monotonic()

    def faults_since(self, since: float, host: str, until: float = math.inf) -> list[str]:
        """Returns the kinds of the faults that were at work on this host at some moment in this time."""
        return [episode.kind for episode in self.episodes if episode.ended >= since and episode.begun <= until and host in episode.hosts]

    def long_restart(self) -> Optional[str]:
        """Describes a restart of a cluster's server that was meant to be quick, but has just outlasted the short --grace."""
        now = time.monotonic()
        for episode in reversed(self.episodes if self.lab else []):
            seconds = min(episode.ended, now) - episode.begun
            if episode.kind in ("kill-server", "upgrade") and episode.ended > now - self.ttl and seconds > self.grace_ms / 1000:
                return f"the server of {episode.hosts[0]} took {seconds:.1f} s to restart"
        return None

    def calm_since(self, since: float, host: str) -> float:
        """Returns the seconds since this time in which no fault was at work on this host."""
        now = time.monotonic()
        return now - since - sum(min(episode.ended, now) - max(episode.begun, since)
                                 for episode in self.episodes if episode.ended >= since and host in episode.hosts)

    def end(self) -> None:
        if self.lab:
            self.lab.end()
        elif not self.all["h1"].end():
            raise RuntimeError("h1 does not end after SIGTERM")
        command("umount", "--lazy", *reversed(self.memory))
