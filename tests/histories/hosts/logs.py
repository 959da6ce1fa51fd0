"""Whether the hosts have one audit log, and whether it agrees with what the processes saw."""

import bisect
import hashlib
import json
from collections import defaultdict
from typing import Any, Iterable

from check import Violation

from .records import HostsHistory

ENDS = ("release", "stale-break", "auto-prune", "force-break")


class Logs:
    """The lines of all hosts, by their hash. They form one chain, with a dead branch for each restore."""

    def __init__(self) -> None:
        self.parents: dict[str, str] = {}
        self.grants: dict[int, Any] = {}
        self.ends: dict[int, int] = {}  # the first seq that ends the hold with this token
        self.sessions = self.gaps = 0

    def add(self, host: str, lines: Iterable[bytes]) -> str:
        """Takes a host's copy. Returns the hash of its last line."""
        last, had = "GENESIS", set()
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
            self.gaps += self.parents[own] != last
            last = own
        return last

    def note(self, event: Any) -> None:
        self.parents[event["h"]] = event["prev"]
        self.sessions += event["event"] == "join"
        if event["event"] in ENDS:
            self.ends[event["token"]] = min(event["seq"], self.ends.get(event["token"], event["seq"]))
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
        self.check_grants(history)

    def check_grants(self, history: HostsHistory) -> None:
        """A host commits a close no later than the next open. So the log ends a hold before that open's grant."""
        sessions: dict[tuple[int, int], list[Any]] = defaultdict(list)
        for claim in history.opens:
            if claim.token is not None:
                grant = self.grants.get(claim.token, {})
                if (grant.get("host"), grant.get("names", [grant.get("name")])) != (claim.host_name, claim.names):
                    raise Violation("a grant is not in the log", claim)
                sessions[claim.token // 10**12, grant["host_id"]].append(claim)
        for claims in sessions.values():
            for claim in claims:
                at = bisect.bisect(claims, history.perhaps_until(claim), key=lambda each: int(each.begun))
                for later in claims[at:at + 1]:
                    if not 0 < self.ends.get(claim.token, 0) < self.grants[later.token]["seq"]:
                        raise Violation("a release was lost: its host has committed a later open", claim, later)
