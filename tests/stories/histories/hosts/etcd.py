"""Starts, signals, kills and administers the etcd members of the test cluster."""

import contextlib
import os
import random
import shutil
import signal
from pathlib import Path
from typing import Any, Optional

from servers import ETCD, UNREADY, Member, Process, command, until

from .network import Network

MEMBERS = ["e1", "e2", "e3"]
QUOTA = 32 << 20
BALLAST, BALLAST_END = "YmJi", "YmJj"  # the keys that begin with "bbb", in base64
LOKT, LOKT_END = "bG9rdC8=", "bG9rdDA="  # and those with "lokt/"
ETCDCTL = os.environ.get("ETCDCTL", "etcdctl")
ETCDUTL = os.environ.get("ETCDUTL") or shutil.which(os.path.join(os.path.dirname(ETCDCTL), "etcdutl")) or ETCDCTL
AUTO_COMPACTION = ["--auto-compaction-mode=periodic", "--auto-compaction-retention=2s"]
BUMP = ["--bump-revision=1000000000", "--mark-compacted"]


class Etcd:
    scheme = "http"

    def __init__(self, network: Network, directory: str, compacts: bool) -> None:
        self.network, self.directory = network, directory
        self.compacts = compacts  # members start with auto-compaction
        self.processes: dict[str, Process] = {}
        self.backup_path = f"{directory}/backup.db"

    def url(self, member: str, port: int = 2379) -> str:
        return f"{self.scheme}://{self.network.addresses[member]}:{port}"

    def member(self, name: str) -> Member:
        return Member(name, f"{self.directory}/{name}", self.url(name), {each: self.url(each, 2380) for each in MEMBERS})

    def start(self, *members: str) -> None:
        for member in members:
            self.processes[member] = self.member(member).start(
                [*self.network.enter(member), "env", "GOGC=400", ETCD], "--logger=zap", f"--quota-backend-bytes={QUOTA}",
                "--election-timeout=500", "--heartbeat-interval=50", "--pre-vote", *(AUTO_COMPACTION if self.compacts else []))

    def signal(self, member: str, number: int) -> None:
        if self.processes[member].poll() is not None:
            raise RuntimeError(f"etcd's member {member} has ended by itself; see {member}.log")
        self.processes[member].send_signal(number)

    def kill(self, *members: str) -> None:
        for member in members:
            self.signal(member, signal.SIGKILL)
        for member in members:
            self.processes[member].wait()

    def call(self, member: str, path: str, timeout: float = 3, **request: Any) -> Any:
        """Calls a member's JSON gateway. Partitions do not affect this process."""
        return self.member(member).call(path, timeout, **request)

    def insist(self, member: str, path: str, **request: Any) -> Any:
        return until(f"{member} answers {path}", lambda: [self.call(member, path, **request)])[0]

    def leader(self) -> Optional[str]:
        """Returns a member that takes itself for the leader."""
        for member in MEMBERS:
            with contextlib.suppress(*UNREADY):
                status = self.call(member, "maintenance/status", timeout=0.2)
                if status.get("leader") == status["header"]["member_id"]:
                    return member
        return None

    def settle(self) -> str:
        """Waits until all members are up to date. Returns the leader."""
        for member in MEMBERS:
            self.member(member).await_serving()
        return until("etcd has a leader", self.leader)

    def alarms(self) -> list[Any]:
        return list(self.insist(MEMBERS[0], "maintenance/alarm").get("alarms", []))

    def fill(self) -> None:
        """Writes as another user of etcd would, until the quota is reached."""
        def put() -> Any:
            return self.call(MEMBERS[0], "kv/put", key=BALLAST + os.urandom(4).hex(), value="A" * (1 << 20))

        while not self.alarms():
            until("etcd takes a write or is full", lambda: self.alarms() or put())

    def compact(self) -> None:
        """Drops all history so far. The revision is read for each try, since a restore may come between two."""
        def attempt() -> bool:
            member = random.choice(MEMBERS)
            revision = self.call(member, "kv/range", key=BALLAST)["header"]["revision"]
            try:
                return bool(self.call(member, "kv/compaction", revision=revision, physical=True))
            except RuntimeError as error:
                return "has been compacted" in str(error)

        until("etcd is compacted", attempt)

    def auto_compactions(self) -> int:
        return sum(Path(self.directory, f"{member}.log").read_bytes().count(b"completed auto periodic compaction") for member in MEMBERS)

    def empty(self) -> None:
        """Recovers from a full quota as etcd's manual says: delete, compact, defragment."""
        def defragment(member: str) -> bool:
            self.call(member, "maintenance/defragment")
            return int(self.call(member, "maintenance/status")["dbSize"]) < QUOTA // 2

        self.insist(MEMBERS[0], "kv/deleterange", key=BALLAST, range_end=BALLAST_END)
        self.compact()
        self.settle()  # a member that lags would seem to have room, fill up later, and raise the alarm again
        for member in MEMBERS:
            until(f"{member} has room", lambda: defragment(member))

    def disarm(self) -> None:
        self.settle()
        while alarms := self.alarms():
            self.insist(MEMBERS[0], "maintenance/alarm", action="DEACTIVATE", **alarms[0])
        # Until it has stored a later write, a member of etcd 3.4 that restarts applies the writes that the alarm has rejected,
        # and differs from then on. cluster-alarm.sh tests that. Hashing makes a member store what it has applied.
        self.insist(MEMBERS[0], "kv/put", key=BALLAST)
        self.settle()
        for member in MEMBERS:
            self.insist(member, "maintenance/hash")

    def compare(self) -> None:
        """Fails unless all members have the same keys, with the same versions, at one revision."""
        def read() -> list[Any]:
            revision = self.call(MEMBERS[0], "kv/range", key=BALLAST)["header"]["revision"]
            return [self.call(member, "kv/range", key=LOKT, range_end=LOKT_END, revision=revision, keys_only=True).get("kvs")
                    for member in MEMBERS]

        first, *others = until("etcd's members show one revision", read)
        if any(keys != first for keys in others):
            raise RuntimeError("etcd's members differ")

    def backup(self) -> None:
        """Saves a snapshot that has all commits so far."""
        self.insist(MEMBERS[0], "kv/range", key=BALLAST)
        command(ETCDCTL, "--endpoints", self.url(MEMBERS[0]), "snapshot", "save", self.backup_path)

    @staticmethod
    def can_bump() -> bool:
        return BUMP[-1] in command(ETCDUTL, "snapshot", "restore", "--help")

    def restore(self, bumps: bool) -> None:
        """Replaces the data of all members, which must be down."""
        for member in MEMBERS:
            shutil.rmtree(f"{self.directory}/{member}")
            command(ETCDUTL, "snapshot", "restore", self.backup_path, *self.member(member).identity(), *(BUMP if bumps else []))
