"""Runs trespass.py, in which a user asks for declared names without the right to them, and checks the results that it
reports."""

import os
import subprocess
import sys
from collections import Counter
from pathlib import Path

from servers import PATIENCE, until

from .score import Score
from .site import JOBS, Site


class Strangers:
    """It has a process of its own. Each child of the proof would otherwise close its files, and wait for a stopped server."""

    def __init__(self, site: Site, score: Score, seed: int) -> None:
        self.score, self.log = score, Path(site.directory, "strangers.log")
        mounts = [os.path.relpath(mount.path, site.directory) for mount in site.mounts.values()]
        for folder in ".", *site.mounts:
            Path(site.directory, folder).chmod(0o711)
        with self.log.open("ab") as log:
            self.process = subprocess.Popen([sys.executable, "-B", JOBS / "trespass.py", str(seed), *mounts],
                                            cwd=site.directory, stdin=subprocess.PIPE, stdout=log)
        until("the first declaration is made", self.log.read_bytes, pause=0.01)

    def judge(self) -> None:
        self.process.communicate(timeout=PATIENCE)
        lines = self.log.read_text().splitlines()
        seen = Counter(lines)
        print(f"a stranger lost the right {seen['round']} times while it waited, and was refused {seen['refused']} times")
        for line in lines:
            if line.startswith("granted"):
                self.score.violate(f"stranger: it was {line}")
        if self.process.returncode or not seen["served"]:
            self.score.unproved.append("the stranger has not reached the mount, or has failed")
