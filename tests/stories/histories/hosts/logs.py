"""Checks that all hosts have the same audit log, and that it agrees with what the processes saw."""

import bisect
import hashlib
import json
from collections import Counter, defaultdict
from typing import Any, Iterable

from check import Violation
from history import NEVER

from .records import HostsHistory

ENDS = ("release", "stale-break", "auto-prune", "force-break")


class Logs:
    """The lines of all hosts, by their hash. They form one chain, with a dead branch for each restore."""

    def __init__(self) -> None:
        self.parents: dict[str, str] = {}
        self.grants: dict[int, Any] = {}
        self.first_tokens: dict[str, int] = {}  # the lowest one that was granted to each `PID:LABEL`
        self.ends: dict[int, int] = {}  # the first seq that ends the hold with this token
        self.sessions = 0
        self.on_files = Counter[tuple[str, int, str]]()  # lines by their event, process and file
        self.copies: dict[str, set[str]] = defaultdict(set)
        self.rewinds = Counter[str]()

    def add(self, host: str, lines: Iterable[bytes]) -> str:
        """Takes a host's copy. Returns the hash of its last line."""
        last, seq, had = "GENESIS", 0, set()
        for line in lines:
            body, _, tail = line.rpartition(b',"h":"')
            prev, own = body.rpartition(b'"prev":"')[2][:-1], tail[:-3].decode()
            if hashlib.sha256(prev + body + b"}").hexdigest() != own:
                raise Violation(f"the log of {host} has a damaged line: {line[:200]!r}")
            if own in had:
                raise Violation(f"the log of {host} has a line twice: {line[:200]!r}")
            had.add(own)
            if own not in self.parents:
                self.note(json.loads(line))
            last, before, seq = own, seq, int(line[len('{"seq":'):line.index(b",")])
            self.rewinds[host] += seq <= before
        self.copies[host] |= had
        return last

    def note(self, event: Any) -> None:
        self.parents[event["h"]] = event["prev"]
        self.sessions += event["event"] == "join"
        if event.get("name", "").startswith("files/"):
            self.on_files[event["event"], event["pid"], event["name"]] += 1
        if event["event"] in ENDS:
            self.ends[event["token"]] = min(event["seq"], self.ends.get(event["token"], event["seq"]))
        if event["event"] == "acquire":
            key = f"{event['pid']}:{event['owner']}"
            self.first_tokens[key] = min(event["token"], self.first_tokens.get(key, event["token"]))
        if event["event"] == "acquire" and self.grants.setdefault(event["token"], event) is not event:
            raise Violation(f"the logs differ: two lines grant the token {event['token']}")

    def check(self, history: HostsHistory, heads: dict[str, str]) -> None:
        """`heads` has the last line of each host."""
        if len(set(heads.values())) != 1:
            raise Violation(f"the logs differ at the end: {heads}")
        for name, host in history.hosts.items():
            if "disputed" in host.states:
                raise Violation(f"the logs differ, as {name} has noticed")
        if missing := set(self.parents.values()) - set(self.parents) - {"GENESIS"}:
            raise Violation(f"no host has the line {min(missing)}")
        branches = len(set(self.parents) - set(self.parents.values())) - 1
        if branches != len(history.restores):
            raise Violation(f"the logs differ: {branches} dead branches after {len(history.restores)} restores")
        self.check_copies(len(history.restores))
        self.check_grants(history)
        self.check_file_locks(history)

    def check_copies(self, restores: int) -> None:
        """A host misses lines only while it is far behind, and few of its own requests are granted then."""
        for host, copy in self.copies.items():
            own = {grant["h"] for grant in self.grants.values() if grant["host"] == host}
            if self.rewinds[host] > restores:
                raise Violation(f"the log of {host} is out of order")
            if len(own - copy) > 10 + len(own) // 20:
                raise Violation(f"the log of {host} lacks {len(own - copy)} of its {len(own)} own grants")

    def check_file_locks(self, history: HostsHistory) -> None:
        """A scribe learns no token, so the grants under which it has written are counted."""
        left = self.on_files.copy()
        for claim in history.opens:
            if claim.on_file and claim.granted():
                claim.broken = left["force-break", claim.life.pid, claim.spec] > 0
                left["acquire", claim.life.pid, claim.spec] -= any(write.result == "OK" for write in claim.writes)
                if left["acquire", claim.life.pid, claim.spec] < 0:
                    raise Violation("a grant is not in the log", claim)

    def check_grants(self, history: HostsHistory) -> None:
        """A host commits a close no later than the next open. So the log ends a hold before that open's grant. It has to search
        for the close of an orphan, so that may come later."""
        sessions: dict[tuple[int, int], list[Any]] = defaultdict(list)
        for claim in history.opens:
            if claim.token is not None:
                grant = self.grants.get(claim.token, {})
                logged, known = set(grant.get("names", [grant.get("name")])), {*claim.asked, *claim.pools, *claim.things}
                if claim.pools and not claim.given:  # it has not learnt its slots
                    logged &= known
                if (grant.get("host"), logged) != (claim.host_name, known):
                    raise Violation("a grant is not in the log", claim)
                if not claim.lease:
                    sessions[claim.token // 10**12, grant["host_id"]].append(claim)
        for claims in sessions.values():
            for claim in claims:
                at = bisect.bisect(claims, history.perhaps_until(claim), key=lambda each: int(each.begun))
                for later in claims[at:at + 1]:
                    orphan = claim.host.down.meet(claim.begun, later.ended)
                    if not 0 < self.ends.get(claim.token, 0) < (NEVER if orphan else self.grants[later.token]["seq"]):
                        raise Violation("a release was lost: its host has committed a later open", claim, later)
