"""Defines what a test run on a cluster records: everything in history.py, plus the hosts, their sessions, writes and
restores."""

import bisect
from collections import defaultdict
from typing import Optional

from history import NEVER, Call, History, Life, Open

EARLY = 500 * 10**6  # a timeout may end 100 ms early for each host, and so may a TTL after a restart of the server


class Spans:
    """Stretches of time that do not overlap, the earliest first."""

    def __init__(self) -> None:
        self.spans: list[list[int]] = []

    def begin(self, time: int) -> None:
        if not self.spans or self.spans[-1][1] != NEVER:
            self.spans.append([time, NEVER])

    def end(self, time: int) -> None:
        if self.spans:
            self.spans[-1][1] = min(self.spans[-1][1], time)

    def reach(self, time: int) -> int:
        """Returns the end of the last stretch that began by this time, or 0."""
        at = bisect.bisect_right(self.spans, [time, NEVER])
        return self.spans[at - 1][1] if at else 0

    def meet(self, begun: int, ended: int) -> bool:
        return 0 < self.reach(ended) >= begun


class HostRecord:
    def __init__(self) -> None:
        self.down = Spans()  # it had no mount
        self.outages = Spans()  # its server may have been replaced
        self.leaps = Spans()  # its CLOCK_BOOTTIME jumped
        self.breaks = Spans()  # an unlink in locks/ was under way, and the kernel looked up no new name there
        self.steady = Spans()  # it certainly had one session, and no such jump
        self.refused = 0, 0  # before and after the upgrade of a daemon that the cluster had refused
        self.session: Optional[str] = None
        self.states: set[str] = set()

    def look(self, begun: int, ended: int, state: str, session: Optional[str]) -> None:
        """A lost session never comes back. So one that was seen twice lasted all the time between."""
        self.states.add(state)
        if not session:
            return
        spans = self.steady.spans
        if session == self.session and not self.leaps.meet(spans[-1][0], ended):
            spans[-1][1] = begun
        else:
            spans.append([ended, ended - 1])
        self.session = session


class Claim(Open):
    """An open of a lock, or a call that locks a file, on one host."""

    def __init__(self, life: Life, key: str, begun: int, spec: str, words: list[str]) -> None:
        super().__init__(life, key, begun, spec, words)
        self.host_name, self.host = "", HostRecord()
        self.on_file = spec.startswith("files/")
        self.broken = False  # by the log, a lock of this process on this file was broken
        self.size = -1  # of the file after the grant
        self.writes: list[Call] = []

    def title(self) -> str:
        return f"{super().title()} on {self.host_name}"

    def steady_until(self, since: int) -> int:
        return max(since, self.host.steady.reach(since))

    def patience(self) -> int:
        return int(super().patience()) - EARLY

    def expiry(self, at: int = NEVER) -> int:
        expiry = int(super().expiry(at))
        return expiry - EARLY if self.host.outages.meet(self.begun, expiry) else expiry

    def surely_until(self) -> int:
        """A hold lasts as long as its host says so, or keeps its session. A lock on a file may be broken at any time."""
        if self.lease:  # its TTL runs on the cluster's clock, so only its release proves that it has lasted
            return int(self.unleased.begun) if self.unleased and self.unleased.result == "OK" else 0
        proven = [call.begun for call in self.renewals + self.writes if call.result == "OK"]
        proven += [call.begun for call in self.looks + self.writes if call.state == "held"]
        if not self.on_file:
            proven.append(min(self.expiry(), self.steady_until(max([self.begun, *proven]))))
        return int(min(self.gripped_until(), max(proven, default=0)))


class HostsHistory(History):
    kind_of_open = Claim

    def __init__(self, lines: list[str]) -> None:
        self.hosts: dict[str, HostRecord] = defaultdict(HostRecord)
        self.host_of: dict[int, str] = {}
        self.backup = [0, 0]  # before and after the last one
        self.restores: list[tuple[int, int, int]] = []  # the same, and a time at which etcd was down
        self.bumps = 0  # restores that raised the revision
        self.faults: list[tuple[str, Spans]] = []  # for people; a fault as such excuses nothing
        super().__init__(lines)

    def look(self, host: str, begun: int, ended: int, state: str, session: Optional[str], queues: list[list[str]]) -> None:
        """Takes what an observer saw. Its host may lag, so a waiter was in the queue by then, but perhaps no longer."""
        self.hosts[host].look(begun, ended, state, session)
        for queue in queues:
            claims = [self.holds[key] for key in queue if key in self.holds]
            claims = [claim for claim in claims if claim.names and claim.begun < ended and claim.life.disturbed(claim.begun) > ended]
            for claim in claims:
                claim.seen = min(claim.seen, ended)
            self.follows.update(zip(claims, claims[1:]))

    def read_born(self, time: int, pid: int, words: list[str]) -> None:
        super().read_born(time, pid, words)
        self.host_of[pid] = words[1]

    def read_open(self, time: int, pid: int, words: list[str]) -> None:
        super().read_open(time, pid, words)
        claim = self.opens[-1]
        claim.host_name, claim.host = self.host_of[pid], self.hosts[self.host_of[pid]]

    def read_size(self, _time: int, _pid: int, words: list[str]) -> None:
        self.holds[words[0]].size = int(words[1])

    def read_unleased(self, time: int, pid: int, words: list[str]) -> None:
        super().read_unleased(time, pid, words)
        claim = self.holds[words[0]]
        if self.undone(claim.begun, time):  # a restore brings back a lease that has expired meanwhile
            claim.unleased = None

    def read_write(self, time: int, pid: int, words: list[str]) -> None:
        self.life(pid, time)
        self.holds[words[0]].writes.append(Call(pid, time))

    def read_written(self, time: int, _pid: int, words: list[str]) -> None:
        write = self.holds[words[0]].writes[-1]
        write.ended, write.result = time, words[1]

    def read_server(self, time: int, _pid: int, words: list[str]) -> None:
        self.hosts[words[-1]].outages.begin(time)

    read_supervisor = read_server

    def read_serving(self, time: int, _pid: int, words: list[str]) -> None:
        self.hosts[words[0]].outages.end(time)

    def read_down(self, time: int, _pid: int, words: list[str]) -> None:
        self.hosts[words[0]].down.begin(time)

    def read_up(self, time: int, _pid: int, words: list[str]) -> None:
        self.hosts[words[0]].down.end(time)

    def read_leap(self, time: int, _pid: int, words: list[str]) -> None:
        leaps = self.hosts[words[0]].leaps
        (leaps.end if leaps.meet(time, time) else leaps.begin)(time)

    def read_break(self, time: int, _pid: int, words: list[str]) -> None:
        self.hosts[words[0]].breaks.begin(time)

    def read_broken(self, time: int, _pid: int, words: list[str]) -> None:
        self.hosts[words[0]].breaks.end(time)

    def read_backup(self, time: int, _pid: int, _words: list[str]) -> None:
        self.backup = [self.backup[1], time]

    def read_refused(self, time: int, _pid: int, words: list[str]) -> None:
        self.hosts[words[1]].refused = int(words[0]), time

    def read_restore(self, time: int, _pid: int, words: list[str]) -> None:
        self.bumps += "bumped" in words
        self.restores.append((self.backup[0], self.backup[1], time))

    def read_fault(self, time: int, _pid: int, words: list[str]) -> None:
        self.faults.append((" ".join(words), Spans()))
        self.faults[-1][1].begin(time)

    def read_mended(self, time: int, _pid: int, words: list[str]) -> None:
        next(spans for fault, spans in self.faults if fault == " ".join(words) and spans.reach(time) == NEVER).end(time)

    def undone(self, begun: int, ended: int) -> bool:
        """Returns true if a restore may have undone what happened at some moment between."""
        return any(before < ended and begun < down for before, _, down in self.restores)
