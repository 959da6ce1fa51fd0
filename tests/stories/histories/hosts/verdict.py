"""Collects the audit logs and files of all hosts after a test run, and checks the recorded run for violations."""

import contextlib
import json
import re
import shutil
from pathlib import Path
from typing import Iterable

from check import Violation, tell
from servers import command, until

from .files import check_files
from .holds import HoldsCheck
from .lab import HOSTS, Lab
from .logs import Logs
from .records import HostsHistory

# A supervisor hides a crash from the clients, but logs it.
CRASH = re.compile(r".*(Sanitizer|runtime error|cannot continue|crashed while|keeps crashing|\) ended: (?!Killed)).*")
# No machine is copied in these runs, and a host that believes so kills its jobs.
COPY = "is a copy of another"
BEFORE = 5 * 10**9  # a violation shows the faults of so long before its last open


def false_copy(directory: Path, hosts: Iterable[str]) -> str:
    """Returns the violation if one of these hosts has taken itself for a copy of another machine, or else nothing."""
    for host in hosts:
        if COPY in (directory / host / "daemon.log").read_text():
            return f"{host} has taken itself for a copy of another machine"
    return ""


def collect(lab: Lab) -> None:
    """Copies the log and the files out of each mount, at a moment when nothing more happens."""
    def ends() -> set[int]:
        return {host.status()["log"]["seq"] for host in lab.hosts.values()}

    def copy() -> bool:
        before = ends()
        for name, host in lab.hosts.items() if len(before) == 1 else ():
            shutil.copyfile(f"{host.path}/audit.jsonl", f"{lab.directory}/{name}/audit.jsonl")
            shutil.copytree(f"{host.path}/files", f"{lab.directory}/{name}/files", dirs_exist_ok=True)
        return len(before | ends()) == 1

    lab.grant()
    until("all logs have the same length", copy)
    for host in lab.hosts.values():
        command(f"{lab.build}/lokt", "--mount", host.path, "audit", "verify")


def read_logs(directory: Path, history: HostsHistory) -> Logs:
    logs, heads = Logs(), {}
    for host in HOSTS:
        for state in (directory / host).glob("s.*"):  # of a host that was replaced; the kill may have torn its last line
            logs.add(host, (line for file in sorted(state.glob("log.*.jsonl")) for line in file.open("rb") if line.endswith(b"\n")))
        with open(directory / host / "audit.jsonl", "rb") as lines:
            heads[host] = logs.add(host, lines)
    logs.check(history, heads)
    return logs


def tell_faults(violation: Violation, history: HostsHistory) -> None:
    """Prints the faults around the last open of a violation, and the sessions of the hosts."""
    if not violation.opens:
        return
    last = max(violation.opens, key=lambda claim: int(claim.begun))
    since, end = last.begun - BEFORE, max([min(last.ended, last.life.dead), *(call.ended for call in last.looks + last.writes)])
    faults = [f"{fault} {history.ms(spans.spans[0][0])} to {history.ms(spans.spans[0][1])}"
              for fault, spans in history.faults if spans.meet(since, end)][:20]
    for at in range(0, len(faults), 4):
        print(f"  faults: {'; '.join(faults[at:at + 4])}")
    for name in sorted({claim.host_name for claim in violation.opens}):
        spans = [f"{history.ms(a)} to {history.ms(b)}" for a, b in history.hosts[name].steady.spans if a <= end and b >= since]
        print(f"  {name} surely kept a session: {'; '.join(spans) or 'not then'}")


def judge(directory: Path) -> bool:
    """Prints the verdict on the history in a directory. Returns true if it is whole and has no violation."""
    history = HostsHistory((directory / "diary").read_text().splitlines())
    for line in (directory / "seen").read_text().splitlines():
        with contextlib.suppress(json.JSONDecodeError):  # the observer was killed
            history.look(*json.loads(line))
    holds = HoldsCheck(history)
    try:
        for host in HOSTS:
            if crash := CRASH.search((directory / host / "daemon.log").read_text()):
                raise Violation(f"the daemon of {host} has crashed by itself: {crash[0]}")
        if mistake := false_copy(directory, HOSTS):
            raise Violation(mistake)
        holds.run()
        if not (directory / HOSTS[-1] / "files").exists():
            print("the run did not finish, so files and logs are not judged")
            return False
        writes = check_files(history, {host: {f"files/{file.name}": file.read_text() for file in (directory / host).glob("files/*")}
                                       for host in HOSTS})
        logs = read_logs(directory, history)
        holds.unanswered(logs)
        holds.writes()
        if any(claim.pools for claim in history.opens):  # few requests are left for the plain queues
            if not (any(claim.given for claim in holds.granted) and writes["OK"]):
                raise Violation("no process has got a named slot, or none has written")
        elif not (holds.judged["waits"] and writes["OK"]):
            raise Violation("no process has waited, or none has written")
    except Violation as violation:
        print(f"VIOLATION: {violation}")
        tell_faults(violation, history)
        tell(violation, history)
        return False
    print(f"holds:   {len(holds.granted)} grants to {len(history.lives)} processes, without an overlap; "
          f"{holds.judged['sessions']} lost with a session\n"
          f"waiters: none lost; {holds.judged['waits']} pairs in order, {len(holds.passed)} of them only by the log\n"
          f"files:   {writes['OK']} writes, all under their lock; {writes['EIO']} failed with EIO, {writes['ENOSPC']} with ENOSPC\n"
          f"logs:    one chain of {len(logs.parents)} lines, with {logs.sessions} sessions and {len(history.restores)} restores, "
          f"{history.bumps} of them bumped; "
          f"each host has at least {100 * min(map(len, logs.copies.values())) // len(logs.parents)} % of them")
    holds.tell_things()
    return True
