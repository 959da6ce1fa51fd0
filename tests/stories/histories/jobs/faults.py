"""The faults that hit a host or etcd. Each lasts for the body of a `with` statement."""

import contextlib
import dataclasses
import os
import random
import signal
import time
from pathlib import Path
from typing import Iterator

from hosts.etcd import MEMBERS
from process import stat_of
from servers import command, until

from .site import Site

Scope = contextlib.AbstractContextManager[None]

LONG = 1.15  # TTLs; after such a fault the locks of the host have expired
ANY = (0, 0.05, 0.2, 0.5, 0.8, 1, LONG)
SHORT = (0.05, 0.2, 0.3)
BALLAST = 15  # files of 1 MB, nearly all that one user may have
SLOW_LINK = 10  # Mbit/s; a server needs more than a session_ttl of 10 s to load the ballast


@dataclasses.dataclass(frozen=True)
class Fault:
    column: str  # in the manual's tables, for a cluster
    lengths: tuple[float, ...] = (0,)  # in TTLs, the longest last
    alone: str = ""  # the column for a single host, if the fault exists there
    everywhere: bool = False  # it hits all hosts
    first: float = 0  # the length of its first fault, if another kind of its column begins with a long one
    slow: bool = False  # the store is well filled, and the host has a slow link


FAULTS = {
    "signal": Fault("signal", alone="signal"),
    "kill-server": Fault("server", alone="server"),
    "upgrade": Fault("server", alone="server"),
    "slow-crash": Fault("server", slow=True),
    "slow-upgrade": Fault("server", slow=True),
    "pause-etcd": Fault("stall", SHORT, everywhere=True),
    "pause-hosts": Fault("stall", SHORT, everywhere=True),
    "blink": Fault("stall", SHORT),
    "roll-etcd": Fault("stall", everywhere=True),
    "isolate-member": Fault("stall", (0.5, LONG), everywhere=True),
    "stall-disk": Fault("stall", (0.5, LONG), everywhere=True),
    "cut-host": Fault("outage", ANY),
    "stop-etcd": Fault("outage", (0.5, 0.8, 1, LONG), everywhere=True, first=0.5),
    "kill-etcd": Fault("outage", ANY, everywhere=True, first=0.05),
    "bounce": Fault("stop", SHORT),
    "kill-daemon": Fault("host", ANY, alone="daemon"),
    "restart": Fault("host", ANY, alone="daemon", first=0.05),
    "break": Fault("break", alone="break"),
}
UNMOUNTING = frozenset(kind for kind, fault in FAULTS.items() if fault.column in ("stop", "host"))


def columns(hosts: int) -> dict[str, str]:
    """Returns the column of each kind of fault on a site of this size."""
    return {kind: fault.column if hosts > 1 else fault.alone for kind, fault in FAULTS.items() if hosts > 1 or fault.alone}


class Faults:
    def __init__(self, site: Site, seed: int) -> None:
        self.site, self.random = site, random.Random(seed)

    @contextlib.contextmanager
    def make(self, kinds: list[str], host: str) -> Iterator[None]:
        """Makes these faults at once. They are over when each host that they hit grants locks again."""
        site, hosts = self.site, list(self.site.all) if FAULTS[kinds[0]].everywhere else [host]
        site.diary.write(f"fault {' '.join(kinds)} {host}")
        with site.episode(kinds[0], hosts):
            with contextlib.ExitStack() as stack:
                for kind in kinds:
                    stack.enter_context(getattr(self, kind.replace("-", "_"))(host))
                yield
            for each in hosts:
                site.resume(each)
        site.diary.write(f"fault {' '.join(kinds)} ends")

    def strike(self, host: str, role: str, number: int) -> None:
        until(f"{host} has a {role}", lambda: bool(self.site.all[host].signal(role, number)), pause=0.005)

    @contextlib.contextmanager
    def timed(self) -> Iterator[None]:
        """A busy machine may stretch a stall into an outage."""
        begun = time.monotonic()
        yield
        self.site.gauge.note("a short fault lasted", time.monotonic() - begun)

    # ---- hosts ----

    @contextlib.contextmanager
    def kill_server(self, host: str) -> Iterator[None]:
        """The server comes back by itself."""
        server = self.site.all[host].server
        self.strike(host, "server", signal.SIGKILL)
        until(f"the server of {host} has ended", lambda: stat_of(server)[0] in "ZX", pause=0.005)
        yield

    @contextlib.contextmanager
    def upgrade(self, host: str) -> Iterator[None]:
        if not self.site.all[host].upgrade():
            raise RuntimeError(f"{host} cannot upgrade; see its daemon.log")
        yield

    @contextlib.contextmanager
    def full_store(self) -> Iterator[None]:
        """Each host has received the files when the body begins. They are removed afterwards, to keep other faults quick."""
        hosts = list(self.site.cluster.hosts.values())
        files = [Path(hosts[0].path, f"files/ballast.{number}") for number in range(BALLAST)]
        for file in files:
            until(f"{file.name} is written", lambda: file.write_bytes(os.urandom(10**6)))
        self.site.cluster.grant()
        yield
        for file in files:
            until(f"{file.name} is removed", lambda: not command("rm", "-f", str(file)))

    @contextlib.contextmanager
    def slowly(self, fault: Scope, host: str) -> Iterator[None]:
        """The link stays slow until the new server has loaded the store."""
        with self.site.cluster.network.throttle(host, SLOW_LINK), fault:
            yield
            self.site.resume(host)

    def slow_crash(self, host: str) -> Scope:
        return self.slowly(self.kill_server(host), host)

    def slow_upgrade(self, host: str) -> Scope:
        return self.slowly(self.upgrade(host), host)

    @contextlib.contextmanager
    def kill_daemon(self, host: str) -> Iterator[None]:
        for number in signal.SIGSTOP, signal.SIGKILL:  # each would start the other again
            for role in "supervisor", "server":
                self.strike(host, role, number)
        yield
        self.site.all[host].start()

    @contextlib.contextmanager
    def restart(self, host: str) -> Iterator[None]:
        if not self.site.all[host].end():
            raise RuntimeError(f"{host} does not end after SIGTERM")
        yield
        self.site.all[host].start()

    @contextlib.contextmanager
    def bounce(self, host: str) -> Iterator[None]:
        with self.timed(), self.restart(host):
            yield

    @contextlib.contextmanager
    def pause_hosts(self, _: str) -> Iterator[None]:
        with self.timed():
            for host in self.site.all:
                self.strike(host, "server", signal.SIGSTOP)
            yield
            for host in self.site.all:
                self.strike(host, "server", signal.SIGCONT)

    def stall_disk(self, _: str) -> Scope:
        assert self.site.disk
        return self.site.disk.stall()

    # ---- the network ----

    def cut_host(self, host: str) -> Scope:
        network = self.site.cluster.network
        return network.cut([host], network.others([host]))

    @contextlib.contextmanager
    def blink(self, host: str) -> Iterator[None]:
        with self.timed(), self.cut_host(host):
            yield

    @contextlib.contextmanager
    def isolate_member(self, _: str) -> Iterator[None]:
        """The member behind the load balancer loses its peers, and so its leader. All hosts still reach it."""
        cluster, member = self.site.cluster, self.site.cluster.backend
        cluster.avoid(member)
        with cluster.network.cut([member], [each for each in MEMBERS if each != member]):
            yield
        cluster.etcd.await_members()

    # ---- etcd ----

    @contextlib.contextmanager
    def pause_etcd(self, _: str) -> Iterator[None]:
        etcd = self.site.cluster.etcd
        with self.timed():
            for member in MEMBERS:
                etcd.signal(member, signal.SIGSTOP)
            yield
            for member in MEMBERS:
                etcd.signal(member, signal.SIGCONT)

    @contextlib.contextmanager
    def roll_etcd(self, _: str) -> Iterator[None]:
        """Restarts one member after another, as for an upgrade."""
        cluster, etcd = self.site.cluster, self.site.cluster.etcd
        yield
        for member in self.random.sample(MEMBERS, len(MEMBERS)):
            cluster.avoid(member)
            etcd.signal(member, signal.SIGTERM)
            until(f"etcd's member {member} has ended", lambda: etcd.processes[member].poll() is not None)
            etcd.start(member)
            etcd.await_members()

    @contextlib.contextmanager
    def planned_outage(self) -> Iterator[None]:
        self.site.gauge.plan_outage(True)
        yield
        self.site.cluster.etcd.await_members()
        self.site.gauge.plan_outage(False)

    @contextlib.contextmanager
    def stop_etcd(self, _: str) -> Iterator[None]:
        """The members still commit what hosts sent meanwhile, after those have given up."""
        etcd = self.site.cluster.etcd
        with self.planned_outage():
            for member in MEMBERS:
                etcd.signal(member, signal.SIGSTOP)
            yield
            for member in MEMBERS:
                etcd.signal(member, signal.SIGCONT)

    @contextlib.contextmanager
    def kill_etcd(self, _: str) -> Iterator[None]:
        with self.planned_outage():
            self.site.cluster.etcd.kill(*MEMBERS)
            yield
            self.site.cluster.etcd.start(*MEMBERS)
