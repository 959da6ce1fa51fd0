"""Extends the checks of check.py to holds and waits on many hosts."""

import bisect
from collections import defaultdict

from check import GONE, Check, Violation
from history import NEVER, Call

from .logs import Logs
from .records import Claim, HostRecord

COMMIT = 5 * 10**9  # a request that cannot wait fails with EIO once its host has had no commit for so long
ARRIVAL, ARRIVALS = 10**9, 10  # a request has reached its daemon after this time and so many later grants there


class HoldsCheck(Check):
    def run(self) -> None:
        self.judged["sessions"] = 0
        self.passed: list[tuple[Claim, Claim]] = []  # for unanswered()
        self.tokens()
        self.bounds()
        self.overlaps()
        self.things()
        self.errors()
        self.expiries()
        self.revivals()
        self.queues()
        self.arrivals()
        self.neglect()

    def writes(self) -> None:
        """Runs after the rules for files and logs, which find the writes that landed and the locks that were broken."""
        self.overlaps()
        for claim in self.granted:
            for write in claim.writes:
                fenced = claim.broken or claim.steady_until(claim.begun) < write.ended
                loading = claim.host.outages.meet(write.begun - COMMIT, write.ended)
                if write.result not in ("OK", "ENOSPC", None) and not (write.result == "EIO" and (fenced or loading)) and \
                        not (write.result == "ESTALE" and self.history.undone(0, write.ended)):
                    self.gone(claim, write, f"a write gave {write.result}")

    def lost(self, hold: Claim, call: Call) -> None:
        """A daemon that stops tells its holders of a loss, since it cannot know whether the next one resumes the session."""
        if call.ended <= hold.steady_until(hold.begun) and not hold.host.down.meet(call.begun, call.ended):
            super().lost(hold, call)

    def revivals(self) -> None:
        for hold in self.granted:
            told = [call.ended for call in hold.looks + hold.renewals
                    if (call.state == "lost" or call.result == "ESTALE") and not hold.host.down.meet(call.begun, call.ended)]
            self.judged["sessions"] += bool(told) and hold.ttl is None and not hold.bound
            if told and not hold.lease and hold.surely_until() > min(told):
                raise Violation("a lost hold came back", hold)

    def excused(self, claim: Claim, call: Call | Claim, waits: bool) -> bool:
        """Returns true for the errors of a mount that is gone, of a daemon that is too old, and of a host that is cut off."""
        if claim.host.down.meet(claim.begun, call.ended):
            return call.result in (*GONE, "ESHUTDOWN", "EIO")
        if call.result != "EIO":
            return False
        before, after = claim.host.refused
        if call.begun < after and claim.host.steady.reach(before) < call.ended:
            return True
        return not waits and (claim.steady_until(call.begun) < call.ended or not self.has_committed(claim.host, call))

    def has_committed(self, host: HostRecord, call: Call | Claim) -> bool:
        """Returns true if a grant proves that the host's last commit was recent during the whole call."""
        first, last = (bisect.bisect(self.granted, time, key=lambda c: int(c.begun)) for time in (call.ended - COMMIT, call.begun))
        return any(claim.host is host and call.ended - COMMIT < claim.begun and claim.ended < call.begun
                   for claim in self.granted[first:last])

    def gone(self, hold: Claim, call: Call, what: str) -> None:
        if not self.excused(hold, call, waits=False):
            raise Violation(what, hold)

    def error(self, attempt: Claim) -> None:
        if attempt.lease and attempt.result == "EIO" and attempt.ended - attempt.begun >= attempt.ttl:
            return  # it may have expired before its answer
        hurried = attempt.result == "ETIMEDOUT" and attempt.timeout and attempt.host.leaps.meet(attempt.first.begun, attempt.ended)
        if not hurried and not self.excused(attempt, attempt, waits=not attempt.tries):
            super().error(attempt)

    def overtaken(self, early: Claim, late: Claim) -> None:
        """A waiter queues again when its host has lost its session."""
        if early.steady_until(early.begun) < early.ended:
            return
        try:
            super().overtaken(early, late)
        except Violation:
            if early.granted() or not (early.shared and late.shared or early.slots > 1):
                raise
            self.passed.append((early, late))

    def unanswered(self, logs: Logs) -> None:
        """A waiter may give up before its host learns of its grant. The next one, if it can share the lock, holds it by then.
        Only the log shows that the first had its turn."""
        for early, late in self.passed:
            if logs.first_tokens.get(early.key, NEVER) > (late.token or NEVER - 1):
                raise Violation("a waiter was overtaken", early, late)

    def arrivals(self) -> None:
        """Waiters of one host keep their order, even across its sessions. This finds one that is in no queue."""
        grants: dict[str, list[Claim]] = defaultdict(list)
        for claim in self.granted:
            grants[claim.host_name].append(claim)
        for early in self.history.opens:
            until = min(early.waits_until() if early.result else early.life.kill, early.life.disturbed(early.begun))
            since = max(early.begun, early.host.breaks.reach(early.begun + ARRIVAL))
            if until - since < ARRIVAL or early.host.down.meet(early.begun, until):
                continue
            first, last = (bisect.bisect(grants[early.host_name], time, key=lambda c: int(c.begun)) for time in (since, until))
            later = [claim for claim in grants[early.host_name][first:last] if claim.ended < until]
            for late in later[ARRIVALS:]:
                if late.tries and late.steady_until(late.begun) < late.ended:
                    continue  # it was under way when the session ended, and the waiters queue again behind it
                if late.first.begun > since + ARRIVAL and set(late.names) & set(early.names):
                    raise Violation("a waiter was lost: its host serves later ones", early, late)

    def neglected(self, waiter: Claim) -> None:
        """Faults may stall a cluster for any time. The rules above and those for the logs need no time limit."""
