"""The known differences between a wrapped and a bare command. Each test here accepts only what its row in lokt-guard(7)
says."""
import re
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from signal import SIGCHLD, SIGINT, SIGKILL, SIGTERM

from .cells import Cell
from .trial import Sight


@dataclass(frozen=True)
class Difference:
    cell: Cell
    aspect: str
    bare: Sight
    wrapped: Sight
    exiting: Sight  # of a bare command that exits with 128+n after the same signal

    @property
    def seen(self) -> str:
        return self.wrapped.get(self.aspect, "")

    def __str__(self) -> str:
        return f"{self.cell}: {self.aspect}: {self.wrapped.get(self.aspect)!r}, but bare {self.bare.get(self.aspect)!r}"


def is_status(it: Difference) -> bool:
    interrupted = it.cell.sig == SIGINT and it.cell.target in ("group", "each")
    return it.aspect == "status" and not (interrupted or is_termination(it)) and it.seen == it.exiting.get("status")


def is_termination(it: Difference) -> bool:
    return ((it.cell.caller, it.cell.sig, it.aspect, it.seen) == ("python", SIGTERM, "status", "returns 143")
            and it.cell.target in ("group", "each"))


def is_process(it: Difference) -> bool:
    return it.aspect in ("pid", "parent")


def is_first_process(it: Difference) -> bool:
    return it.cell.caller == "pid1" and it.cell.manner == "dies" and (it.aspect, it.seen) == ("command", "dies")


def is_orphan(it: Difference) -> bool:
    return (it.aspect, it.seen) == ("parent-death signal", str(SIGKILL.value))


def is_child_signal(it: Difference) -> bool:
    return (it.cell.sig, it.cell.target, it.aspect, it.seen) == (SIGCHLD, "one", "signals", "")


def is_stop(it: Difference) -> bool:
    return it.aspect == "stopped"


def is_lock(it: Difference) -> bool:
    number = it.wrapped.get("variable LOKT_FD")
    return (it.aspect not in it.bare and re.fullmatch(r"descriptor \d", it.aspect) is not None
            and (it.aspect == f"descriptor {number}" if number else ".lock " in it.seen))


def is_closed(it: Difference) -> bool:
    return (it.aspect in ("descriptor 0", "descriptor 1", "descriptor 2") and it.aspect not in it.bare
            and it.seen.startswith("/dev/null "))


def is_environment(it: Difference) -> bool:
    return it.aspect in ("variable LOKT_FD", "variable LOKT_TOKEN", "variable LOKT_SLOT")


RULES: dict[str, Callable[[Difference], bool]] = {
    "status": is_status,
    "SIGTERM": is_termination,
    "process": is_process,
    "PID 1": is_first_process,
    "orphan": is_orphan,
    "SIGCHLD": is_child_signal,
    "stop": is_stop,
    "descriptor": is_lock,
    "closed": is_closed,
    "environment": is_environment,
}


def listed(manual: Path) -> dict[str, bool]:
    """Returns the rows of the manual's table, and whether flock(1) is said to have that difference too."""
    reader = Path(__file__).resolve().parents[2] / "harness/helpers/manual"
    table = subprocess.check_output([reader, "table", manual.resolve(), "DIFFERENCES FROM THE BARE COMMAND"], encoding="utf-8")
    return {name: flock == "yes" for name, flock in re.findall(r"^(.+)\t(yes|no)\t", table, re.MULTILINE)}
