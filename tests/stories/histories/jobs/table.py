"""Reads the two tables of lokt-guard(7): which recipe is safe against which fault, and which keeps its jobs running."""

import dataclasses
import enum
import subprocess
from pathlib import Path
from typing import Callable, Iterable, TypeVar

from .recipes import GUARD, RECIPES, Recipe

MANUAL = Path(__file__).resolve().parents[4] / "tools/docs/lokt-guard.7.md"
READER = Path(__file__).resolve().parents[3] / "harness/helpers/manual"
SAFETY, PROGRESS = "WHICH RECIPE IS SAFE", "WHICH JOB SURVIVES"
AIMED = {"signal", "break"}  # these faults are meant to end a job, so the second table lacks them


class Answer(enum.Enum):
    """From the strongest promise to the weakest."""

    YES = "yes"  # the jobs do not overlap, and the next one gets the lock in the end
    SECOND = "1 s"  # the old job is killed, and the next one waits for that for up to a second
    LOCAL = "local"
    NO = "no"
    STALE = "stale"
    REFUSED = "-"  # the recipe does not run on a cluster


class Loss(enum.Enum):
    """What a fault may cost."""

    NONE = "yes"
    KILL = "killed"
    SKIP = "skipped"
    BOTH = "both"
    REFUSED = "-"

    def allows(self, loss: "Loss") -> bool:
        return self in (loss, Loss.BOTH)


T = TypeVar("T")
Cell = tuple[str, str]  # a row and a column


@dataclasses.dataclass
class Tables:
    safety: dict[Cell, Answer]
    progress: dict[Cell, Loss]

    def answer(self, recipe: Recipe, column: str) -> Answer:
        """Flags in combination promise what the weakest of their rows does."""
        return max((self.safety[row, column] for row in recipe.rows), key=list(Answer).index)

    def deciding_row(self, recipe: Recipe, column: str, loss: Loss) -> str:
        """Of flags in combination, the one decides whose row differs from that of plain `guard` about this loss."""
        plain = self.progress[GUARD, column].allows(loss)
        return max(recipe.progress_rows, key=lambda row: self.progress[row, column].allows(loss) != plain)

    def may_lose(self, recipe: Recipe, column: str) -> Loss:
        kill, skip = (column not in AIMED and self.progress[self.deciding_row(recipe, column, loss), column].allows(loss)
                      for loss in (Loss.KILL, Loss.SKIP))
        return Loss.BOTH if kill and skip else Loss.KILL if kill else Loss.SKIP if skip else Loss.NONE


def parse(manual: Path, section: str, answer: Callable[[str], T], rows: set[str], columns: set[str]) -> dict[Cell, T]:
    """Reads the first table of the section."""
    found = subprocess.run([READER, "table", manual.resolve(), section], capture_output=True, encoding="utf-8")
    if found.returncode:
        raise ValueError(found.stderr.strip())
    lines = [line.split("\t") for line in found.stdout.splitlines()]
    found_columns = lines[0][1:]
    table = {(row, column): answer(word) for row, *words in lines[1:] for column, word in zip(found_columns, words, strict=True)}
    if odd := table.keys() ^ {(row, column) for row in rows for column in columns}:
        raise ValueError("{} and the proof differ in the cell '{}', '{}'".format(section, *min(odd)))
    return table


def read(manual: Path, columns: Iterable[str]) -> Tables:
    """Raises ValueError unless the tables have exactly the rows of the recipes and these columns, so that no cell goes unchecked."""
    columns = set(columns)
    return Tables(parse(manual, SAFETY, Answer, {recipe.row for recipe in RECIPES}, columns),
                  parse(manual, PROGRESS, Loss, {row for recipe in RECIPES for row in recipe.progress_rows}, columns - AIMED))
