"""Runs a fixed set of jobs throughout the test, but only between faults, so that the test knows exactly what their job
records must say."""

import contextlib
import dataclasses
import datetime
import itertools
import json
import os
import random
import subprocess
import time
from pathlib import Path
from typing import Any, Iterator, Optional

from servers import PATIENCE, status, until

from .outcomes import Json
from .site import Site

KEPT = 16  # runs in a record
SKEW = 2  # seconds by which the time of a cluster may differ from the proof's
WATCHES = [0, 0, 1, 3600_000, 400 * 86400_000]  # milliseconds; 0 is a request without the option


@dataclasses.dataclass(frozen=True)
class Ending:
    letter: str
    script: str = ""  # the command of `guard`; without it the job is a bare hold
    code: int = 0  # of `guard`
    exit: Optional[int] = None
    signal: Optional[int] = None


SUCCESS, FAILURE, KILLED = Ending("s", "exit 0", exit=0), Ending("f", "exit 7", 7, exit=7), Ending("f", "kill -KILL $$", 137, signal=9)
LEAVING = Ending("f", "sleep 0.1 >/dev/null & exit 7", 7, exit=7)  # its outcome has a line of its own, and must count once
UNTOLD, LOST = Ending("u"), Ending("f")
RESULTS = {"s": "ok", "f": "failed", "u": "untold"}


def seconds(stamp: str) -> float:
    return datetime.datetime.strptime(stamp, "%Y-%m-%dT%H:%M:%S.%f%z").timestamp()


def stored(record: Optional[Json]) -> Json:
    """Returns a record without the members that depend on the time of the reading, or on the release of the host."""
    lasting = {key: value for key, value in (record or {}).items() if key != "trouble"}
    if lasting.get("watch"):
        lasting["watch"] = {key: value for key, value in lasting["watch"].items() if key not in ("overdue", "excused", "acked")}
    return lasting


def plain_due(record: Json) -> float:
    """Returns the deadline of a watched job, unless it has missed one before its time was changed."""
    watch = record["watch"]
    return round(max(seconds(stamp) for stamp in (record["last_success_ts"], watch["changed_ts"]) if stamp) + watch["overdue_ms"] / 1000, 3)


def facts(record: Json) -> Json:
    """Returns the members that the proof can know."""
    last, watch = record.get("last") or {}, record.get("watch") or {}
    return {"runs": record.get("runs", ""), "failures": record.get("failures", 0), "success": record.get("last_success_ts"),
            "overdue_ms": watch.get("overdue_ms", 0), "changed": watch.get("changed_ts"),
            "due": seconds(watch["due_ts"]) if watch else None, "untold": record.get("untold", False),
            **{key: last.get(key) for key in ("result", "ended_ts", "exit", "signal", "token", "owner", "host")}}


@dataclasses.dataclass
class Attempt:
    """One run, as the proof has ordered and seen it."""

    host: str
    ending: Ending
    overdue_ms: int
    label: str
    has_visitors: bool  # under the mount's rules, a request without the option only uses the lock of a watched job
    token: int = 0
    begun: float = dataclasses.field(default_factory=time.time)

    def moment(self, stamp: Optional[str]) -> str:
        """Accepts the daemon's time for an event of this run, if it lies within the run."""
        return stamp if stamp and self.begun - SKEW <= seconds(stamp) <= time.time() + SKEW else "a time during the run"

    def predict(self, before: Json, record: Json, host: str) -> Json:
        """Returns the facts after this run. It takes only times from `record`."""
        after, ending, found = dict(before), self.ending, facts(record)
        if self.has_visitors and before["overdue_ms"] and not self.overdue_ms:
            return after
        fresh_due = plain_due(record) if record.get("watch") else None
        if self.overdue_ms not in (0, before["overdue_ms"]):
            after.update(overdue_ms=self.overdue_ms, changed=before["changed"] or self.moment(found["changed"]))
            if not before["due"] or before["due"] > time.time() + SKEW:
                after.update(due=fresh_due)
        if ending is UNTOLD and not (after["runs"] or after["overdue_ms"]):
            return after
        after.update(runs=(before["runs"] + ending.letter)[-KEPT:], failures=before["failures"] + (ending.letter == "f"),
                     result=RESULTS[ending.letter], ended_ts=self.moment(found["ended_ts"]), exit=ending.exit, signal=ending.signal,
                     token=self.token, owner=self.label, host=host)
        if ending is SUCCESS:
            after.update(failures=0, success=after["ended_ts"], changed=None, due=fresh_due)
        return after


class Regulars:
    def __init__(self, site: Site, seed: int) -> None:
        self.site, self.random, self.numbers = site, random.Random(seed), itertools.count(1)
        self.records: dict[str, Json] = {}  # by name: what every host must show until the job's next run
        self.busy = [self.enrol() for _ in range(3)]  # the others never run again, so only checkpoints carry them
        self.complaints: list[str] = []
        self.judged = 0

    def enrol(self) -> str:
        name = f"regular.{next(self.numbers):05}"
        self.records[name] = {}
        return name

    def begin(self) -> None:
        for endings, overdue_ms in ([SUCCESS, FAILURE, LEAVING, KILLED], 0), ([SUCCESS], 1), ([UNTOLD], 3600_000):
            name = self.enrol()
            for ending in endings:
                self.run(name, ending, overdue_ms)

    def advance(self) -> None:
        """Runs each of the busy jobs once. Now and then an admin has forgotten it before."""
        for name in filter(self.records.__contains__, self.busy):
            if self.records[name] and self.random.random() < 0.03:
                self.forget(name)
                self.records[name] = {}
            ending = self.random.choice([SUCCESS, SUCCESS, FAILURE, KILLED, LEAVING, UNTOLD])
            self.run(name, ending, self.random.choice(WATCHES))
        self.busy = [name if name in self.records else self.enrol() for name in self.busy]

    def forget(self, name: str) -> None:
        def remove() -> bool:
            with contextlib.suppress(FileNotFoundError):
                os.unlink(f"{self.site.mounts[host].path}/jobs/{name}")
            return True

        host = self.random.choice(list(self.site.mounts))
        until(f"{host} forgets {name}", remove)

    def start(self, name: str, attempt: Attempt) -> "subprocess.Popen[bytes]":
        """Starts the job, which prints its token. A bare hold lasts until its input ends."""
        watch = f"{attempt.overdue_ms}ms" if attempt.overdue_ms else ""
        if attempt.ending.script:
            words = ["lokt", "guard", name, "--owner", attempt.label, *(["--overdue-after", watch] if watch else []),
                     "--", "sh", "-c", f"""echo '{{"token":'$LOKT_TOKEN'}}'; {attempt.ending.script}"""]
        else:
            spec = f"{name}@owner={attempt.label}" + (f",overdue={watch}" if watch else "")
            work = "cat && exec 9<&-" if watch else "exec cat"  # a watched hold has no outcome only if it is closed before the exit
            words = ["sh", "-c", f'exec 9<"$LOKT_MOUNT/locks/{spec}" && head -n 1 <&9 && {work}']
        with open(f"{self.site.directory}/regulars.log", "ab") as log:
            job = subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, env=self.site.environment(attempt.host))
        assert job.stdout
        attempt.token = json.loads(job.stdout.readline() or "{}").get("token", 0)
        return job

    def attempt(self, ending: Ending, overdue_ms: int) -> Attempt:
        host = self.random.choice(list(self.site.mounts))
        return Attempt(host, ending, overdue_ms, f"run{next(self.numbers)}", self.has_visitors(host))

    def has_visitors(self, host: str) -> bool:
        return bool(status(self.site.mounts[host].path)["log"].get("settings", {}).get("rules", 0) >= 7)

    def run(self, name: str, ending: Ending, overdue_ms: int) -> None:
        """A job is given up if its host was starved or the rules rose meanwhile, since the proof cannot know its record."""
        if name not in self.records:
            return
        attempt, lost = self.attempt(ending, overdue_ms), self.site.lost_sessions()
        job = self.start(name, attempt)
        job.communicate(timeout=PATIENCE)
        found = self.await_record(name, attempt.host)
        undisturbed = self.site.lost_sessions() == lost and self.has_visitors(attempt.host) == attempt.has_visitors
        if job.returncode == ending.code and attempt.token and undisturbed:
            self.judge(name, attempt, found)
        else:
            del self.records[name]

    @contextlib.contextmanager
    def interrupted(self) -> Iterator["subprocess.Popen[bytes]"]:
        """A job works when the body begins, and its machine dies."""
        name, attempt = self.enrol(), self.attempt(LOST, 0)
        with self.start(name, attempt) as job:
            yield job
        if attempt.token:
            self.judge(name, attempt, self.await_record(name, attempt.host))

    def await_record(self, name: str, host: str) -> Json:
        """Waits until the hold has ended. Returns nothing if there is no record."""
        def read(path: str) -> Any:
            return json.loads(Path(self.site.mounts[host].path, path).read_bytes())

        def record() -> list[Json]:
            with contextlib.suppress(FileNotFoundError):
                return [stored(read(f"jobs/{name}")["jobs"][0])]
            return [{}]

        until(f"{name} is free", lambda: not read(f"status/{name}.json")["holder"], pause=0.005)
        return until(f"{host} shows {name}", record)[0]

    def judge(self, name: str, attempt: Attempt, record: Json) -> None:
        wanted, found = facts(self.records[name]), facts(record)
        wanted = attempt.predict(wanted, record, attempt.host if self.site.lab else os.uname().nodename)
        self.judged += 1
        self.site.diary.write(f"{name} {attempt.ending.letter} token {attempt.token} on {attempt.host}")
        self.complaints += [f"{name} has {key} {found[key]!r} after its run on {attempt.host}, and not {wanted[key]!r}"
                            for key in wanted if found[key] != wanted[key]]
        self.records[name] = record
