"""A test cluster: three members of etcd and five hosts, each in a network namespace of its own."""

import contextlib
import ctypes
import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import Any, Optional

from mount import Mount
from process import Diary, children_of
from servers import Process, command, mount_start, status, until

from .etcd import MEMBERS, QUOTA, Etcd
from .network import Network
from .refusals import Refusals

HOSTS = ["h1", "h2", "h3", "h4", "h5"]
MNT_DETACH = 2
UNSHARE = ["unshare", "--net", "--mount-proc", "--pid", "--kill-child"]


def shed_mounts() -> None:
    """Detaches this namespace's copies of other Lokt mounts and of other tests' disks. They would outlast an unmount outside."""
    for line in reversed(Path("/proc/self/mountinfo").read_bytes().splitlines()):
        if b" - fuse.lokt" in line or b"/lokt-test." in line:
            path = re.sub(rb"\\([0-7]{3})", lambda code: bytes([int(code[1], 8)]), line.split()[4])
            ctypes.CDLL(None).umount2(path, MNT_DETACH)


def isolate() -> None:
    """Runs this program again in new namespaces. All its processes, mounts and rules then end with it, even after SIGKILL."""
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    if os.environ.get("LOKT_LAB") == str(os.getppid()):
        shed_mounts()
        return
    if not os.access("/dev/net/tun", os.W_OK) or subprocess.run([*UNSHARE, "true"], check=False).returncode != 0:
        print("cannot make a test cluster: it needs namespaces and /dev/net/tun; run it as root")
        sys.exit(77)
    kept = {name: value for name, value in os.environ.items()
            if not name.lower().endswith("_proxy") and not name.startswith(("ETCD_", "ETCDCTL_"))}
    # unshare(1) ignores signals, so it is killed when this process ends. The shell is process 1, and reaps the daemons.
    # Without a session of their own, a stopped process would bring SIGHUP on all when the user's shell ends.
    sys.exit(subprocess.call(["setpriv", "--pdeathsig=KILL", *UNSHARE, "sh", "-c", 'LOKT_LAB=$$ "$@"; exit', "sh",
                              sys.executable, "-B", *sys.argv], env=kept, start_new_session=True, close_fds=False))


class HostDiary(Diary):
    """Adds the name of a host to each record."""

    def __init__(self, path: str, host: str) -> None:
        super().__init__(path)
        self.host = host

    def write(self, text: str, at: Optional[int] = None) -> None:
        super().write(f"{text} {self.host}", at)


class Host(Mount):
    def __init__(self, lab: "Lab", name: str, loktfs: str, options: str, successor: Optional[str]) -> None:
        directory = Path(lab.directory, name)
        directory.mkdir()
        super().__init__(loktfs, directory, f"{options},host={name}", HostDiary(f"{lab.directory}/diary", name), name)
        self.name, self.clocks, self.wall, self.boot = name, directory / "clocks", 0, 0
        self.clocks.touch()
        self.refusals = lab.refusals
        self.successor = successor  # the daemon to which it is still to be upgraded
        preload = "".join(map(str, Path(lab.build).glob("lokt-fault.so")))  # only jump() needs it
        preload += ":" + os.environ.get("LD_PRELOAD", "")
        self.command = [*lab.network.enter(name), "env", f"LD_PRELOAD={preload}", f"LOKT_FAULT={self.clocks}",
                        "ASAN_OPTIONS=verify_asan_link_order=0", loktfs]

    def start(self) -> None:
        """Runs the daemon in the foreground, so that daemon.log has all its messages. It ends if etcd stays out of reach."""
        def attempt() -> bool:
            if self.is_refused():
                self.advance(in_place=False)
            daemon = mount_start(self.command, f"state={self.state},{self.options}", self.path, self.messages)
            until(f"{self.name} answers", lambda: daemon.poll() is not None or self.answers(daemon), pause=0.02)
            return daemon.poll() is None

        until(f"{self.name} is mounted (see its daemon.log)", attempt)

    def answers(self, daemon: Process) -> bool:
        """Waits for a starting daemon, and kills an old one that the cluster refuses. It would try for 64 s."""
        def kill_if_refused() -> None:
            if daemon.poll() is None and self.is_refused():
                for pid in daemon.pid, *children_of(daemon.pid):
                    with contextlib.suppress(ProcessLookupError):
                        os.kill(pid, signal.SIGKILL)
                daemon.wait()

        self.look(kill_if_refused)
        return True

    def is_refused(self) -> bool:
        """Returns true if the cluster has begun newer rules while this host's old daemon had no session."""
        said = Path(self.messages.name).read_bytes()
        return bool(self.successor) and (b"of the rules, and this loktfs knows" in said or b"from a newer loktfs" in said)

    def adopt_successor(self) -> None:
        """The next upgrade or mount runs the newer daemon."""
        assert self.successor
        self.command[-1], self.successor = self.successor, None

    def advance(self, in_place: bool) -> None:
        """Changes to the newer daemon, behind the open mount or for the next one."""
        assert self.successor
        since, self.command[-1] = time.monotonic_ns(), self.successor
        if in_place:
            until(f"{self.name} is upgraded", self.replace_server, retried=())
        if self.is_refused():
            self.diary.write(f"refused {since}")
        self.successor = None

    def replace_server(self) -> bool:
        """Returns false if the upgrade was refused because the new server would not reach or load the state in time."""
        since = time.monotonic()
        if not self.upgrade():
            raise RuntimeError(f"{self.name} cannot upgrade; see its daemon.log")
        self.refusals.note(self.name, since, self.postponed)
        self.look()
        return not self.postponed

    def status(self) -> Any:
        return status(self.path)

    def grant(self) -> None:
        """Waits for a grant on this host. It then shows all earlier commits."""
        until(f"{self.name} grants a lock", lambda: command("cat", f"{self.path}/locks/ready@shared,timeout=1s"))

    def strike(self, role: str, number: int) -> None:
        until(f"{self.name} has a {role} whose name begins with loktfs", lambda: bool(self.signal(role, number)), pause=0.005)

    def kill(self) -> None:
        self.diary.write("down")
        for number in signal.SIGSTOP, signal.SIGKILL:  # each would start the other again
            for role in "supervisor", "server":
                self.strike(role, number)

    def unmount(self) -> None:
        self.diary.write("down")
        if not self.end():
            raise RuntimeError(f"{self.name} does not end after SIGTERM")

    def revive(self) -> None:
        self.start()
        self.diary.write("up")

    def jump(self, wall: int = 0, boot: int = 0) -> None:
        """Moves the daemon's wall clock and CLOCK_BOOTTIME by so many seconds. See tests/harness/helpers/fault.c."""
        self.wall += wall
        self.boot += boot
        fresh = self.clocks.with_suffix(".new")
        fresh.write_text("".join(f"{number:12}" for number in (0, 0, 0, self.wall, self.boot)))
        fresh.replace(self.clocks)
        self.look()  # two jumps between the same two readings would look like a pause


class Lab:
    def __init__(self, directory: str, build: str, loktfs: str, ttl: float, hosts: list[str] = HOSTS, *,
                 compacts: bool = False, old: Optional[str] = None) -> None:
        """`compacts` turns etcd's auto-compaction on. The hosts begin on the daemon `old`, if there is one."""
        self.directory, self.build, self.ttl = directory, build, ttl
        self.diary = Diary(f"{directory}/diary")
        self.refusals = Refusals()
        self.network = Network(MEMBERS + hosts)
        self.etcd = self.start_etcd(compacts)
        self.hosts: dict[str, Host] = {}
        for i, name in enumerate(hosts):
            options = self.options(name, MEMBERS[i % 3:] + MEMBERS[:i % 3])
            self.hosts[name] = Host(self, name, old or loktfs, options, loktfs if old else None)
            self.start_host(self.hosts[name])
        self.grant()

    def start_etcd(self, compacts: bool) -> Etcd:
        etcd = Etcd(self.network, self.directory, compacts)
        etcd.start(*MEMBERS)
        etcd.settle()
        return etcd

    def options(self, host: str, members: list[str]) -> str:
        """Returns the mount options of a host that tries the members in this order."""
        return f"cluster=lab{''.join(f',etcd={self.etcd.url(member)}' for member in members)},session_ttl={self.ttl * 1000:.0f}ms," \
            f"etcd_quota={QUOTA},deadlock_timeout=none,audit_max=4G"

    def start_host(self, host: Host) -> None:
        host.start()

    def grant(self) -> None:
        for host in self.hosts.values():
            host.grant()

    def end(self) -> None:
        for host in self.hosts.values():
            if not host.end():
                raise RuntimeError(f"{host.name} does not end after SIGTERM")
        for process in self.etcd.processes.values():
            process.kill()
            process.wait()
