"""Tracks how each run of `guard` really ended, and checks that `lokt last` and `lokt stats` agree."""

import contextlib
import dataclasses
import json
import math
import os
import subprocess
import time
from collections import Counter
from typing import Any, Optional

from servers import PATIENCE

from .recipes import Recipe
from .score import Score
from .site import Site
from .table import Loss

Json = dict[str, Any]
COURIER = 5  # seconds; half the time for which guard's courier (courier.h) tries to reach the daemon of a single host
LAG = 2  # seconds by which the proof may notice the end of a wrapper late


@dataclasses.dataclass
class Run:
    """What the working process and the proof know about one hold. Lokt has only supplied the token."""

    token: int
    host: str
    launched: float  # when its wrapper began
    begun: float = dataclasses.field(default_factory=time.monotonic)
    ending: str = ""  # the last word of the working process: an exit code or KILL. It is empty if the process was killed.
    signalled: bool = False  # a signal may have hit `guard` or a script, even after the work
    broken: bool = False  # a break may have come, even after the work
    ended: Optional[float] = None  # when the wrapper's last process did; None if the proof closed the lock before


@dataclasses.dataclass
class Lock:
    name: str
    title: str
    recipe: Recipe
    runs: dict[int, Run] = dataclasses.field(default_factory=dict)  # by token
    idle: list[float] = dataclasses.field(default_factory=list)  # from when on a wrapper may have ended before its work reported
    created: float = dataclasses.field(default_factory=time.monotonic)


class Question:
    """What the proof knew about a lock before it asked."""

    def __init__(self, lock: Lock) -> None:
        self.lock, self.tokens = lock, sorted(lock.runs)
        self.ended = self.tokens[:-1] if lock.recipe.slots == 1 else []  # a later run had begun


class Outcomes:
    """Collects the answers during the faults, and judges them at the end, when the truth about each run is in."""

    def __init__(self, site: Site, score: Score) -> None:
        self.site, self.score = site, score
        self.locks: list[Lock] = []
        self.lasts: list[tuple[Question, Json]] = []
        self.rows: list[tuple[Question, Json]] = []  # of `stats`
        self.seen = Counter[str]()

    def add(self, lock: Lock) -> None:
        if lock.recipe.has_outcome:
            self.locks.append(lock)

    def query(self, host: str, *words: str) -> Json:
        """Returns nothing if the host does not answer."""
        with contextlib.suppress(ValueError, subprocess.TimeoutExpired):
            return dict(json.loads(subprocess.run([f"{self.site.build}/lokt", *words, "--json", "--mount", self.site.all[host].path],
                                                  capture_output=True, timeout=PATIENCE).stdout))
        return {}

    def catches_up(self, host: str) -> bool:
        """`stats` reads the host's copy of the log, and only warns if that is behind. A listing waits for all earlier commits."""
        with contextlib.suppress(OSError):
            os.listdir(f"{self.site.all[host].path}/freezes")
            return True
        return False

    def ask_last(self, host: str, locks: list[Lock]) -> None:
        asked = {lock.name: Question(lock) for lock in locks if lock.runs}
        answers = self.query(host, "last", *asked).get("names", []) if asked else []
        self.lasts += [(asked[answer["name"]], answer) for answer in answers if answer["verdict"] not in ("unavailable", "incomplete")]

    def ask_stats(self, host: str, locks: list[Lock]) -> bool:
        """Returns false unless the host has a whole log. Of very many names, `stats` has a row for only some."""
        asked = {lock.name: Question(lock) for lock in locks if lock.runs}
        stats = self.query(host, "stats", *(asked if len(asked) == 1 else [])) if asked and self.catches_up(host) else {}
        if not stats or stats["history"].get("first_seq") != 1 or stats["history"]["gaps"]:
            return False
        self.rows += [(asked[row["name"]], row) for row in stats["names"] if row["name"] in asked]
        return True

    def faults(self, run: Run) -> list[str]:
        return self.site.faults_since(run.launched, run.host, run.ended or 0)

    def truth(self, lock: Lock, run: Optional[Run]) -> str:
        """Returns "good", "bad" or nothing. Work that exits with 0 is not surely good if its hold may have been lost first."""
        if not run or not run.ended or (run.signalled and (lock.recipe.leaves or lock.recipe.hides)):
            return ""
        lost = any(self.score.may_lose(lock.recipe, kind).allows(Loss.KILL) for kind in self.faults(run)) or \
            self.site.gauge.starvation(run.ended)
        if run.ending != "0":
            return "" if lost and lock.recipe.leaves else "bad"  # the log may have only the command's exit code
        return "" if lost or run.signalled or run.broken else "good"

    def may_be_untold(self, lock: Lock, run: Run) -> bool:
        """The outcome went with a starved host, or with a single host whose daemon stayed down or failed again."""
        assert run.ended
        restarts = [episode for episode in self.site.episodes
                    if self.score.columns[episode.kind] == "daemon" and episode.ended > run.launched and episode.begun < run.ended]
        freed = min((later.begun for later in lock.runs.values() if later.token > run.token and lock.recipe.slots == 1), default=math.inf)
        stayed_down = any(episode.ended > run.ended + COURIER for episode in restarts) and "--grace 2m" not in lock.recipe.line
        failed_again = any(first.begun < episode.begun < freed and episode.ended > run.ended - LAG
                           for first in restarts[:1] for episode in self.site.episodes)
        return stayed_down or failed_again or bool(self.site.gauge.starvation(run.ended))

    def violate(self, lock: Lock, text: str, run: Optional[Run] = None) -> None:
        if run:
            text += f"; the work of token {run.token} on {run.host} " + (f"ended with {run.ending}" if run.ending else "was killed") + \
                f"; the faults meanwhile: {', '.join(self.faults(run)[-4:]) or 'none'}"
        self.score.violate(f"wrong outcome: {text}; lock {lock.title}")

    def judge_last(self, question: Question, answer: Json) -> None:
        lock, ended = question.lock, max(question.ended, default=0)
        token = answer.get("last", {}).get("token", 0)
        run, success = lock.runs.get(token), lock.runs.get(answer.get("last_success", {}).get("token", 0))
        if token < ended:
            self.violate(lock, f"last shows token {token}, although {ended} had ended")
        if self.truth(lock, success) == "bad" and success is not run:
            self.violate(lock, "last takes a bad run for the last success", success)
        if run and (truth := self.truth(lock, run)):
            self.seen[f"{truth} runs in last"] += 1
            if answer["status"] != {"good": 0, "bad": 2}[truth] and not (answer["status"] == 3 and self.may_be_untold(lock, run)):
                self.violate(lock, f"last says '{answer['verdict']}' of a {truth} run", run)

    def judge_row(self, question: Question, row: Json) -> None:
        """Each bad run that has ended has failed, and no good one has. jobs-caught.sh also judges a `lokt` that lacks `failed`."""
        lock, failed = question.lock, row.get("failed", row["failures"])
        truths = {token: self.truth(lock, lock.runs[token]) for token in question.tokens}
        good = sum(truth == "good" for truth in truths.values())
        bad = {token for token, truth in truths.items() if truth == "bad" and not self.may_be_untold(lock, lock.runs[token])}
        least = max(len(bad.intersection(question.ended)), len(bad) - row["grants"] + sum(row["ended"].values()))
        self.seen["rows of stats"] += 1
        if not least <= failed <= row["grants"] - good:
            self.violate(lock, f"stats has {failed} failed of {row['grants']} runs, but {least} were bad and {good} good")

    def judge(self) -> None:
        if not any(lock.runs for lock in self.locks):
            return
        self.ask_last(next(iter(self.site.mounts)), self.locks)
        any(self.ask_stats(host, self.locks) for host in self.site.all)
        for question, answer in self.lasts:
            self.judge_last(question, answer)
        for question, row in self.rows:
            self.judge_row(question, row)
        print("outcomes compared: " + ", ".join(f"{count} {what}" for what, count in sorted(self.seen.items())))
        self.score.unproved += [f"lokt {verb} never had an answer" for verb, got in (("last", self.lasts), ("stats", self.rows)) if not got]
