"""One host or a cluster, the referee's tmpfs, and the faults that hit a whole host."""

import contextlib
import os
import signal
from pathlib import Path
from typing import Iterator, Optional

from hosts.etcd import MEMBERS
from hosts.lab import Lab
from mount import Mount
from process import Diary, stat_of
from servers import command, until

JOBS = Path(__file__).resolve().parent
WORKING = 3  # hosts with jobs. Any others join first and stay elders, so that hosts with jobs beat.

# Debian's Python and Node have the libraries. They come first, as in tests/programs.
PROGRAMS = {"PATH": f"/usr/bin:/bin:{os.environ.get('PATH', '')}", "NODE_PATH": "/usr/share/nodejs"}


def tmpfs(path: str) -> str:
    command("mount", "-t", "tmpfs", "none", path, "-o", "X-mount.mkdir,mode=700")
    return path


class Site:
    def __init__(self, directory: str, build: str, hosts: int, ttl: int) -> None:
        self.directory, self.build, self.ttl = directory, build, ttl
        self.lab: Optional[Lab] = None
        self.mounts: dict[str, Mount] = {}
        self.memory = [tmpfs(f"{directory}/referee")]
        if hosts == 1:
            os.mkdir(f"{directory}/h1")
            self.mounts["h1"] = Mount(f"{build}/loktfs", f"{directory}/h1", "audit_max=64M", Diary(f"{directory}/diary"), "h1")
            self.mounts["h1"].start()
        else:
            self.memory += [tmpfs(f"{directory}/{member}") for member in MEMBERS]  # a busy disk must not end a session
            self.lab = Lab(directory, build, f"{build}/loktfs", ttl, [f"h{i + 1}" for i in range(hosts)])
            self.mounts.update(list(self.lab.hosts.items())[-WORKING:])
        self.diary = Diary(f"{directory}/diary")
        self.programs = f"{directory}/bin"
        os.mkdir(self.programs)
        os.symlink(f"{build}/lokt", f"{self.programs}/lokt")
        for program in "work", "submit":
            os.symlink(JOBS / program, f"{self.programs}/{program}")
        for host, mount in self.mounts.items():
            os.symlink(f"{mount.path}/run", self.run(host))

    def run(self, host: str) -> str:
        """Returns a link to run/. Newer versions of filelock would create that folder in the bare mount point."""
        return f"{self.directory}/{host}/run"

    def environment(self, host: str) -> dict[str, str]:
        return {**os.environ, **PROGRAMS, "PATH": f"{self.programs}:{PROGRAMS['PATH']}", "JOBS": str(JOBS), "TTL": str(self.ttl),
                "LOKT_MOUNT": self.mounts[host].path, "RUN": self.run(host)}

    def lost_sessions(self) -> int:
        """Returns how often a running host has said that its session is over."""
        return sum(Path(self.directory, host, "daemon.log").read_text().count("all locks of this host are lost") for host in self.mounts)

    def strike(self, host: str, role: str, number: int) -> None:
        until(f"{host} has a {role}", lambda: bool(self.mounts[host].signal(role, number)), pause=0.005)

    def resume(self, host: str) -> None:
        """Waits until the host grants locks again."""
        self.mounts[host].look()
        if self.lab:
            self.lab.hosts[host].grant()

    @contextlib.contextmanager
    def fault(self, kind: str, host: str) -> Iterator[None]:
        """The fault lasts for the body of the `with` statement. A server comes back by itself."""
        self.diary.write(f"fault {kind} {host}")
        with getattr(self, kind.replace("-", "_"))(host):
            yield
        self.resume(host)
        self.diary.write(f"fault {kind} ends")

    @contextlib.contextmanager
    def kill_server(self, host: str) -> Iterator[None]:
        server = self.mounts[host].server
        self.strike(host, "server", signal.SIGKILL)
        until(f"the server of {host} has ended", lambda: stat_of(server)[0] in "ZX", pause=0.005)
        yield

    @contextlib.contextmanager
    def upgrade(self, host: str) -> Iterator[None]:
        if not self.mounts[host].upgrade():
            raise RuntimeError(f"{host} cannot upgrade; see its daemon.log")
        yield

    @contextlib.contextmanager
    def kill_daemon(self, host: str) -> Iterator[None]:
        for number in signal.SIGSTOP, signal.SIGKILL:  # each would start the other again
            for role in "supervisor", "server":
                self.strike(host, role, number)
        yield
        self.mounts[host].start()

    @contextlib.contextmanager
    def restart(self, host: str) -> Iterator[None]:
        if not self.mounts[host].end():
            raise RuntimeError(f"{host} does not end after SIGTERM")
        yield
        self.mounts[host].start()

    def cut_host(self, host: str) -> contextlib.AbstractContextManager[None]:
        assert self.lab
        return self.lab.network.cut([host], self.lab.network.others([host]))

    def end(self) -> None:
        if self.lab:
            self.lab.end()
        elif not self.mounts["h1"].end():
            raise RuntimeError("h1 does not end after SIGTERM")
        command("umount", "--lazy", *self.memory)
