"""Lists the test cases ("cells"). Each combines a caller of the command, the state that the command inherits, and a way
for it to end."""
import signal
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import product
from signal import SIGALRM, SIGHUP, SIGINT, SIGKILL, SIGPIPE, SIGQUIT, SIGSTOP, SIGTERM, SIGTSTP, SIGUSR1

SCRIPT = '"$@"; echo "continues $?"'
JOB_CONTROL = '"$@"; code=$?; echo "continues $code"; [ $code != 148 ] || { fg; echo "continues $?"; }'

# The words before the command. make gets it in a file. The caller "python" is the test itself.
CALLERS: dict[str, list[str]] = {
    "bash": ["bash", "-c", SCRIPT, "bash"],
    "dash": ["dash", "-c", SCRIPT, "dash"],
    "xargs": ["xargs"],
    "make": ["make", "-rsj2", "-f"],
    "python": [],
    "terminal": ["setsid", "--ctty", "bash", "-mc", JOB_CONTROL, "bash"],
    "pid1": ["unshare", "--pid", "--kill-child", "--mount-proc", "setsid"],
}
IN_GROUP = ("bash", "dash", "xargs", "make")  # these callers share the command's process group
KEYS: dict[int, bytes] = {SIGINT: b"\x03", SIGQUIT: b"\x1c", SIGTSTP: b"\x1a"}

COMMON = (SIGHUP, SIGINT, SIGQUIT, SIGUSR1, SIGPIPE, SIGALRM, SIGTERM)
STOPPING = (SIGSTOP, SIGTSTP, signal.SIGTTIN, signal.SIGTTOU)
RARE = [sig for sig in signal.Signals if sig not in (*COMMON, *STOPPING, SIGKILL, signal.SIGRTMAX)]


@dataclass(frozen=True)
class Cell:
    """`target` is "one" (the process that the caller started), "group", "each" (that process and its descendants) or
    "command". `manner` is what the command does about the signal: it "dies" at once, or catches it and later "raises" it
    again or "exits". If it is still alive then, it exits with `code`. `setting` is a flag of the probe."""
    caller: str
    sig: int = 0
    target: str = ""
    manner: str = "dies"
    code: int = 0
    setting: str = ""

    @property
    def marker(self) -> int:
        """A signal that cannot overtake `sig`, since a process takes the lowest pending one first."""
        return signal.SIGWINCH if self.sig < signal.SIGWINCH else signal.SIGRTMAX

    def __str__(self) -> str:
        if self.sig:
            return f"{self.caller} {signal.Signals(self.sig).name} {self.target} {self.manner}"
        return f"{self.caller} {self.setting or 'plain'} exit {self.code}"


def is_race(caller: str, target: str, manner: str) -> bool:
    """Returns true if the bare command or flock(1) has no single outcome: a parent gets the signal as its child dies."""
    return manner == "dies" and (target == "each" or (target == "group" and caller in IN_GROUP))


def cells_of(caller: str) -> Iterator[Cell]:
    for setting in ("--odd", "--closed"):
        yield Cell(caller, setting=setting)
    for code in (0, 1, 129, 130, 141, 255):
        yield Cell(caller, code=code)
    signals = [*COMMON, *RARE] if caller == "python" else COMMON
    for sig, target, manner in product(signals, ("one", "group", "each"), ("dies", "raises", "exits")):
        if not is_race(caller, target, manner):
            yield Cell(caller, sig, target, manner, 128 + sig)
    for manner in ("dies", "exits"):
        yield Cell(caller, SIGINT, "command", manner, 128 + SIGINT)
    for target in ("one", "group", "each"):
        yield Cell(caller, SIGKILL, target)
    if caller == "python":
        yield from (Cell(caller, SIGSTOP, target) for target in ("one", "command"))
    if caller == "terminal":
        yield Cell(caller, SIGTSTP, "group")
