"""Checks that the job records survive three events besides the faults: a rotation of the log, a reboot, and the join of a
host."""

import contextlib
import itertools
import os
import signal
import uuid
from collections import Counter
from pathlib import Path

from hosts.etcd import MEMBERS
from hosts.lab import Host
from servers import Timeout, command, status, until

from .faults import Faults
from .records import Referee
from .site import Site

BOOT_ID = "/proc/sys/kernel/random/boot_id"


class Passage:
    """Each event is followed by a comparison of all records. Create it after Referee.begin()."""

    def __init__(self, site: Site, faults: Faults, referee: Referee) -> None:
        self.site, self.faults, self.referee = site, faults, referee
        self.first, self.mount = next(iter(site.all.items()))
        self.checkpoint = self.newest_checkpoint()
        self.met = Counter[str](dict.fromkeys(["rotation", "reboot", *["join"] * bool(site.lab)], 0))

    def newest_checkpoint(self) -> object:
        """Each file of a single host's log begins with one, and a start reads only the last file."""
        if self.site.lab:
            return status(self.mount.path)["cluster"]["checkpoint"]
        return max(Path(self.mount.state).glob("log.*.jsonl"))

    def fill_log(self) -> bool:
        """Returns true instead once there is a new checkpoint."""
        if self.newest_checkpoint() != self.checkpoint:
            return True
        if self.site.lab:
            Path(self.mount.path, "files/filler").write_bytes(bytes(1 << 18))
        for _ in range(0 if self.site.lab else 200):
            os.close(os.open(f"{self.mount.path}/locks/{'filler' * 21}@shared", os.O_RDONLY))
        return False

    def rotate(self) -> None:
        """Fills the log, unless the jobs have done so since the last call."""
        with contextlib.suppress(Timeout):
            until("the log has a new checkpoint", self.fill_log, pause=0)
            self.checkpoint = self.newest_checkpoint()
            self.note("rotation")

    def join(self) -> None:
        """A host with a new name and an empty state directory comes and goes. It uses the network of the first host."""
        if not (lab := self.site.lab):
            return
        name = f"guest{self.met['join'] + 1}"
        guest = Host(lab, name, f"{self.site.build}/loktfs", lab.options(name, MEMBERS), None)
        guest.command[:2] = lab.network.enter(self.first)
        lab.start_host(guest)
        guest.grant()
        self.met["join"] += 1
        self.referee.compare("a join", {name: guest})
        guest.unmount()

    def reboot(self, interrupts: bool = True) -> None:
        """All daemons die at once, and start under another boot id. The lanes must be closed.

        A job that it `interrupts` must count as failed. In a cluster that takes a TTL.
        """
        site, boot = self.site, Path(self.site.directory, "referee", f"boot.{self.met['reboot'] + 1}")
        boot.write_text(f"{uuid.uuid4()}\n")
        with self.referee.regulars.interrupted() if interrupts else contextlib.nullcontext() as job:
            for number, host, role in itertools.product((signal.SIGSTOP, signal.SIGKILL), site.all, ("supervisor", "server")):
                self.faults.strike(host, role, number)
            if job:
                job.kill()
                job.wait()
            command("umount", "--lazy", "--no-canonicalize", *(mount.path for mount in site.all.values()))
            command("mount", "--bind", str(boot), BOOT_ID)
            for mount in site.all.values():
                mount.start()
            for host in site.all:
                site.resume(host)
        self.note("reboot")

    def note(self, event: str) -> None:
        self.site.diary.write(event)
        self.met[event] += 1
        self.referee.compare(f"a {event}")

    def gaps(self) -> list[str]:
        print("the records met: " + ", ".join(f"{count} {event}" for event, count in self.met.items()))
        return [f"the records never met a {event}" for event, count in self.met.items() if not count]
