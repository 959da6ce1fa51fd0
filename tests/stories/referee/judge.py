"""Compares the board of `lokt jobs` with the expected verdicts, which truth.py computes."""

import collections
import json
import re

from truth import ADA, ALL, ROOT

SHOWN = 5  # wrong verdicts that are printed with their diary


class Judge:
    def __init__(self):
        self.counts: collections.Counter[str] = collections.Counter()
        self.wrong: collections.Counter[str] = collections.Counter()  # by kind, and by the event after which it began
        self.known: set[object] = set()

    def report(self, story, job, kind, event, evidence):
        """Counts a wrong verdict. Only the first of each name in a story is described, since others may follow from it."""
        self.counts[kind] += 1
        if (story.seed, job and job.name) in self.known:
            return
        self.known.add((story.seed, job and job.name))
        self.wrong[f"{kind} after {event}"] += 1
        if len(self.known) <= SHOWN:
            print(f"VIOLATION: {kind} in the story of seed {story.seed}, at {story.now} h, after {event}", evidence,
                  *(job.diary[-16:] if job else []), sep="\n\t", flush=True)

    def look(self, story, event, refusing=False):
        """Judges every job. `event` is a name for all jobs, or one for each that had an event of its own."""
        story.settle()
        host, user = story.host(), story.random.choice([ROOT, ADA])
        board = json.loads(host.run("lokt", "jobs", "--all", "--json", user=user, codes=(0, 1) if refusing else (0,))[1])["jobs"]
        rows = {(row["name"], ALL if row["declared"] else row["uid"]): row for row in board if row["watch"]}
        for job in story.jobs:
            after = event if isinstance(event, str) else event.get(job.name, "nothing")
            for owner in job.watches:
                self.verdict(story, job, owner, rows.get((job.name, owner)), after)
        self.alerts(story, host, user, {row["name"] for row in board if row["trouble"]}, refusing)

    def verdict(self, story, job, owner, row, event):
        truth = job.verdict(owner)
        if row is None:
            self.report(story, job, "lost watch", event, f"{job.name} has no row for user {owner}")
        elif truth is None:
            self.counts["open"] += 1
        else:
            self.counts.update(verdicts=1, trouble=truth)
            if row["trouble"] != truth:
                self.report(story, job, "false ok" if truth else "false alarm", event, f"{json.dumps(row)}\n\t{job.watches[owner][0]}")

    def alerts(self, story, host, user, troubled, refusing):
        """The metrics and --trouble must name the same jobs as the board. --trouble must be silent about the others."""
        code, text = host.run("lokt", "jobs", "--trouble", user=user, codes=range(4))
        printed = set(re.findall(r"^job\d+", text, re.M))
        metrics = set(re.findall(r'^lokt_job_trouble\{name="(\w+)".* 1$', (host.point / "metrics").read_text(), re.M))
        if not printed == metrics == troubled or troubled and code != 2:
            evidence = f"board {troubled}, metrics {metrics}, --trouble {printed} and exit {code}"
            self.report(story, None, "views differ", "any event", evidence)
        if well := [job.name for job in story.jobs if job.name not in troubled]:
            code, text = host.run("lokt", "jobs", "--trouble", *well, user=user, codes=range(4))
            if code != (3 if refusing else 0):
                kind = "false alarm" if code else "false ok"
                self.report(story, None, kind, "read_only" if refusing else "any event", f"--trouble exits with {code}")

    def clean(self):
        return not self.wrong

    def summary(self):
        counts = self.counts
        lines = [f"{count:6} {what}" for what, count in sorted(self.wrong.items())]
        return "\n".join(lines + [f"{counts['verdicts']} verdicts, {counts['trouble']} of them trouble: {counts['false ok']} false ok, "
                                  f"{counts['false alarm']} false alarms. The rules left {counts['open']} more open."])
