"""Checks that all hosts have the same job records, and that the records say what really happened."""

import dataclasses
import functools
import json
import math
import os
import time
from collections import Counter
from pathlib import Path
from typing import Optional

from mount import Mount
from servers import until

from .faults import FAULTS
from .outcomes import Json, Lock, Outcomes, Question, Run
from .recipes import WATCH_MS
from .regulars import KEPT, RESULTS, Regulars, plain_due, seconds, stored
from .score import Score
from .site import Site

CROWDED = 160  # records; with more the proof forgets those of closed locks, so that max_jobs evicts none
CONTENDERS = 4  # of one lock, at most

Records = dict[str, Json]  # by name


@dataclasses.dataclass
class Sample:
    """The record of a lane's lock at one moment. It is empty if there was none."""

    question: Question
    record: Json
    taken: float


def contradiction(record: Json, now: float) -> str:
    """Returns the member that does not follow from the others. Nobody acknowledges a job here, and only regular jobs change their time."""
    runs, watch, success = record["runs"], record["watch"], record["last_success_ts"]
    is_whole, failures = "s" in runs or len(runs) < KEPT, runs.rpartition("s")[2].count("f")
    has_failed = record["failures"] or record.get("untold")
    wrong = {"failures": record["failures"] != failures if is_whole else record["failures"] < failures,
             "last_success_ts": is_whole and bool(success) != ("s" in runs),
             "last": (record["last"] or {}).get("result") != RESULTS.get(runs[-1:]),
             "untold": record.get("untold") and (record["failures"] or is_whole and "u" not in runs.rpartition("s")[2]),
             "trouble": record["trouble"] != bool(watch and (has_failed or watch["overdue"] and not watch["excused"]))}
    if watch:
        due = plain_due(record)
        is_future = round(due - now, 3) > 2 * watch["overdue_ms"] / 1000
        wrong["acked"] = watch.get("acked")
        wrong["due_ts"] = seconds(watch["due_ts"]) != due and not record["name"].startswith("regular.")  # regulars.py predicts those
        wrong["overdue"] = watch["overdue"] != (now > seconds(watch["due_ts"]) or is_future)
    return next((member for member, is_wrong in wrong.items() if is_wrong), "")


def unseen_needed(letters: str, runs: list[str], optional: int, unseen: str) -> float:
    """Returns the fewest letters of a record that no known run explains. It is infinite if the record cannot be right.

    `runs` has the possible letters of each known run, oldest first. The first `optional` may have ended before the record began.
    A grant that no work has reported leaves one of the letters `unseen`.
    """
    @functools.cache
    def needed(count: int, known: int) -> float:
        if count == 0:
            return 0 if len(letters) == KEPT or known <= optional else math.inf
        letter = letters[count - 1]
        return min(needed(count - 1, known - 1) if known and letter in runs[known - 1] else math.inf,
                   needed(count - 1, known) + 1 if letter in unseen else math.inf)

    return needed(len(letters), len(runs))


class Referee:
    """Compares the hosts between faults. It judges the lanes' records at the end, when the truth about each run is in."""

    def __init__(self, site: Site, score: Score, outcomes: Outcomes, seed: int) -> None:
        self.site, self.score, self.outcomes, self.regulars = site, score, outcomes, Regulars(site, seed)
        self.begun = math.inf  # since when the mount keeps records
        self.samples: dict[tuple[str, int, str], Sample] = {}
        self.forgotten: set[str] = set()
        self.said: set[str] = set()  # the names with a violation
        self.seen = Counter[str]()

    def violate(self, name: str, text: str) -> None:
        if name not in self.said:
            self.score.violate(f"wrong record: {text}")
        self.said.add(name)

    def begin(self) -> None:
        """Called once every host and the rules have records."""
        self.begun = time.monotonic()
        self.regulars.begin()

    def read(self, host: str, mount: Mount) -> Records:
        """Returns the host's records. The listing waits for all earlier commits."""
        def attempt() -> Optional[Json]:
            os.listdir(f"{mount.path}/jobs")
            text = json.loads(Path(mount.path, "jobs.json").read_bytes())
            return None if text.get("unknown") == "loading" else text

        text = until(f"{host} shows its records", attempt)
        for record in text["jobs"]:
            if member := contradiction(record, seconds(text["now"])):
                self.violate(record["name"], f"{member} does not fit the rest of {record} on {host}")
        return {record["name"]: stored(record) for record in text["jobs"]}

    def agreed(self, hosts: dict[str, Mount], after: str) -> Records:
        """Reads the first host before and after the others. All must have each record that has not changed meanwhile."""
        first = next(iter(hosts))
        readings = [(host, self.read(host, hosts[host])) for host in [*hosts, first]]
        before, again = readings[0][1], readings[-1][1]
        for host, records in readings[1:-1]:
            for name in {*before, *records}:
                if before.get(name) == again.get(name):
                    self.seen["between hosts"] += 1
                    if records.get(name) != before.get(name):
                        self.violate(name, f"after {after}, {host} has {records.get(name)}, but {first} has {before.get(name)}")
        return again

    def compare(self, after: str, guests: Optional[dict[str, Mount]] = None) -> Records:
        """Call it while no fault lasts. `after` names the last one."""
        questions = [Question(lock) for lock in self.outcomes.locks if lock.name not in self.forgotten]
        records = self.agreed({**self.site.all, **(guests or {})}, after)
        for name, record in self.regulars.records.items():
            self.seen["of regular jobs"] += 1
            if records.get(name, {}) != record:
                self.violate(name, f"after {after}, {name} is {records.get(name)}, but its last run left {record}")
        for question in questions:
            record = records.get(question.lock.name, {})
            key = question.lock.name, len(question.tokens), str(record)
            self.samples.setdefault(key, Sample(question, record, time.monotonic()))
        return records

    def look(self, after: str, live: set[str]) -> None:
        """Runs the regular jobs, and compares. `live` has the names that the lanes use now."""
        self.regulars.advance()
        if len(records := self.compare(after)) > CROWDED:
            self.forgotten |= {lock.name for lock in self.outcomes.locks} - live
            for name in records.keys() - live - self.regulars.records.keys():
                self.regulars.forget(name)

    def letters(self, lock: Lock, run: Run) -> str:
        """Returns the letters that a run may have."""
        if not (truth := self.outcomes.truth(lock, run)):
            return "sfu"
        return {"good": "s", "bad": "f"}[truth] + "u" * self.outcomes.may_be_untold(lock, run)

    def unseen_allowed(self, lock: Lock, sample: Sample) -> float:
        """A wrapper may be killed after its grant. A waiter may also lose a grant with its host, and queue again. So
        may one with --grace whose lease expires while its host loads; see the limits in fs/cluster/README.md."""
        if self.site.gauge.has_hitch(lock.created - 2 * self.site.ttl):
            return math.inf
        outages = sum(self.score.columns[episode.kind] in ("outage", "stop", "host", "daemon")
                      or FAULTS[episode.kind].slow and "--grace $GRACE" in lock.recipe.line
                      for episode in self.site.episodes if episode.ended > lock.created and episode.begun < sample.taken)
        return sum(since < sample.taken for since in lock.idle) + CONTENDERS * outages

    def judge_runs(self, sample: Sample) -> str:
        lock, letters = sample.question.lock, sample.record.get("runs", "")
        newest = max([(sample.record.get("last") or {}).get("token", 0), *sample.question.ended])
        runs = [lock.runs[token] for token in sorted(lock.runs) if token <= newest]
        possible = [self.letters(lock, run) for run in runs]
        counted = [i for i, run in enumerate(runs) if "u" not in possible[i] or (lock.recipe.is_watched and run.launched > self.begun)]
        unseen = "fu" + "s" * (lock.recipe.leaves or lock.recipe.hides)
        needed, allowed = unseen_needed(letters, possible, min(counted, default=len(runs)), unseen), self.unseen_allowed(lock, sample)
        self.seen["sequences of runs"] += bool(letters)
        if needed > allowed or needed == math.inf:
            return f"the runs are '{letters}', but they were {' '.join(possible[-KEPT:])} and at most {allowed} that no work reported"
        return ""

    def judge_last(self, sample: Sample) -> str:
        lock, last = sample.question.lock, sample.record.get("last") or {}
        if not last:
            return ""
        if last["token"] < max(sample.question.ended, default=0):
            return f"the last run has token {last['token']}, although {max(sample.question.ended)} had ended"
        if not (run := lock.runs.get(last["token"])):
            return ""
        self.seen["last runs"] += 1
        if sample.record["runs"][-1] not in self.letters(lock, run) or (self.site.lab and last["host"] != run.host):
            return f"the last run is {last}, but its work on {run.host} ended with {run.ending or 'a kill'}"
        if last["result"] == "untold" and not (sample.record["failures"] or sample.record.get("untold")):
            return f"the last run is {last}, and its silence is no trouble"
        return ""

    def judge_watch(self, sample: Sample) -> str:
        lock, found = sample.question.lock, (sample.record.get("watch") or {}).get("overdue_ms", 0)
        asked = any(lock.runs[token].launched > self.begun for token in sample.question.tokens)
        wanted = WATCH_MS if lock.recipe.is_watched and (asked or found) else 0
        self.seen["watches"] += bool(found)
        return "" if found == wanted else f"the watch has overdue_ms {found}, and not {wanted}"

    def judge(self) -> None:
        """The holds of several slots end in an order that the proof does not know."""
        for complaint in self.regulars.complaints:
            self.violate(complaint.split()[0], complaint)
        for sample in self.samples.values():
            lock = sample.question.lock
            if text := self.judge_watch(sample) or self.judge_last(sample) or (lock.recipe.slots == 1 and self.judge_runs(sample)):
                self.violate(lock.name, f"{text}; lock {lock.title}")
        print("records compared: " + ", ".join(f"{count} {what}" for what, count in sorted(self.seen.items())))
        if not self.regulars.judged:
            self.score.unproved.append("no regular job ran to its end")
