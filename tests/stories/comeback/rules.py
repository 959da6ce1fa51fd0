"""The two rules of a mount's comeback, as judgements of what the admin has seen. They do no I/O."""
import re
from dataclasses import dataclass
from pathlib import Path

from machine import ETCD, Answer, Wrong


@dataclass
class Service:
    """What a mount served when the admin last looked."""
    state: Path
    cluster: bool
    lease: str  # planted at that look, so no earlier copy has it
    has_disk: bool


@dataclass
class Lasting:
    """What decides the next start."""
    files: dict[str, str]
    options: str | None  # the output of loktfs --options; None while a mount hides the notes
    serves: bool


def failure_judge(before: Lasting, after: Lasting, may_serve: bool) -> None:
    """Rule 1: a command that fails changes nothing that lasts."""
    if after.files != before.files:
        raise Wrong(f"rule 1: a failed command has changed the unit's files from {before.files} to {after.files}")
    if after.serves != before.serves and not (after.serves and may_serve):
        raise Wrong(f'rule 1: a failed command has {"started" if after.serves else "ended"} the mount')
    if before.options and after.options and after.options != before.options:
        raise Wrong(f'rule 1: a failed command has changed the next start from {before.options} to {after.options}')


def reason_judge(answer: Answer) -> None:
    """A warning of rule 2 must not stand in for the reason of a failure."""
    if re.search(r'does not start.* was served from .* now uses ', answer.text):
        raise Wrong('rule 2: a start that has failed claims to serve other state, and gives no reason')


def is_same(last: Service, now: Service, leases: list[str]) -> bool:
    return last.lease in leases and now.cluster == last.cluster and (now.cluster or now.state == last.state)


def is_asked(last: Service, now: Service, line: str) -> bool:
    """Returns true if the command line has asked for another service. The same path names the same service."""
    return ('cluster=' in line and now.cluster) or (f'state={now.state}' in line and now.state != last.state)


def warning_find(point: Path, last: Service, now: Service, said: str) -> str | None:
    """Rule 2: returns the warning that names the way back, or None for a loss that no command undoes."""
    if now.state == last.state and not last.cluster and f'{point} was served before' in said:
        return None
    wanted = f'{point} was served from {last.state}'
    for line in said.splitlines():
        if re.search(re.escape(wanted) + (',? as a host of a cluster' if last.cluster else '[,; ]'), line):
            return line
    raise Wrong(f'rule 2: the mount has left {last.state}{" and its cluster" * last.cluster} for {now.state}, and does not say so')


def way_back(point: Path, warning: str) -> tuple[str, str]:
    """Returns the warning's two commands: one ends the mount, and one starts the earlier service."""
    end = re.search(r'(lokt unmount|systemctl stop) [^\s,;]+', warning)
    start = re.search(rf'lokt mount {point}( -o [^\s;]+)?|loktfs -o \S+ {point}', warning)
    if not start:
        raise Wrong('rule 2: the warning names no command that returns')
    return end[0] if end else f'lokt unmount {point}', start[0].replace('etcd=URL', f'etcd={ETCD}')
