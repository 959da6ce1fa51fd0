"""Counts the results for each cell of the tables in lokt-guard(7), which pair a way to run a job with a fault, and
decides whether the test has passed."""

import math
import threading
from collections import Counter
from typing import Callable

from .faults import FAULTS
from .recipes import Recipe
from .table import AIMED, Answer, Cell, Loss, Tables

STARVED_MOST = 2  # times in a short run
SPELL = 20  # seconds within which losses count as one time


def show(title: str, rows: list[str], columns: list[str], spell: Callable[[Cell], str]) -> None:
    if columns:
        print(f"{title:37}" + "".join(f"{column:19}" for column in columns).rstrip())
        for row in dict.fromkeys(rows):
            print(f"{row:37}" + "".join(f"{spell((row, column)):19}" for column in columns).rstrip())


class Score:
    def __init__(self, tables: Tables, recipes: list[Recipe], columns: dict[str, str]) -> None:
        """`columns` has the column of each kind of fault in this run."""
        self.tables, self.recipes, self.columns = tables, recipes, columns
        self.mutex = threading.Lock()
        self.faults = Counter[str]()
        self.hits = Counter[tuple[Recipe, str]]()  # faults that met a working job while another waited
        self.overlaps, self.blocked = Counter[Cell](), Counter[Cell]()
        self.jobs = 0
        self.delays: dict[str, list[float]] = {}  # for each recipe, the seconds from the start of `unlock --force` to the end of the job
        self.violations: list[str] = []
        self.unproved: list[str] = []  # apart from the cells
        self.losses = Counter[tuple[Loss, Cell]]()  # the kills and skips that the second table allows
        self.cron = Counter[str]()
        self.starved = 0  # how often the machine, and no fault, was to blame
        self.last_starved = self.spell_begun = -math.inf

    def column(self, recipe: Recipe, kind: str) -> str:
        """A server commits nothing while it loads. So a slow load is an outage for a recipe that cannot wait for its end."""
        return "outage" if FAULTS[kind].slow and recipe.must_commit else self.columns[kind]

    def cell(self, recipe: Recipe, kind: str) -> Cell:
        return recipe.row, self.column(recipe, kind)

    def answer(self, recipe: Recipe, kind: str) -> Answer:
        return self.tables.answer(recipe, self.column(recipe, kind))

    def may_lose(self, recipe: Recipe, kind: str) -> Loss:
        return self.tables.may_lose(recipe, self.column(recipe, kind))

    def allow(self, recipe: Recipe, loss: Loss, kinds: list[str]) -> bool:
        """Counts a kill or a skip for the last of these faults that may cause it. Returns false if none may."""
        blamed = [self.column(recipe, kind) for kind in kinds if self.may_lose(recipe, kind).allows(loss)]
        with self.mutex:
            self.losses.update((loss, (self.tables.deciding_row(recipe, column, loss), column)) for column in blamed[-1:])
        return bool(blamed)

    def count_cron(self, what: str) -> None:
        self.cron[what] += 1

    def count(self, kind: str) -> None:
        with self.mutex:
            self.faults[kind] += 1

    def violate(self, text: str) -> None:
        with self.mutex:
            self.violations.append(text)
            print(f"VIOLATION: {text}", flush=True)

    def note_starved(self, why: str, at: float) -> None:
        """Counts an excuse for a loss at this time. If that happens often, some safe fault may end sessions."""
        with self.mutex:
            self.last_starved = max(self.last_starved, at)
            if self.last_starved < self.spell_begun + SPELL:
                return
            self.spell_begun, self.starved = self.last_starved, self.starved + 1
        print(f"a host was starved: {why}", flush=True)
        if self.starved > STARVED_MOST + self.faults.total() // 500:
            self.violate(f"hosts were starved {self.starved} times; the machine is too busy, or a safe fault ends sessions")

    def lacks_overlap(self, recipe: Recipe, kind: str) -> bool:
        """Returns true if the table says `no` or `local`, and the referee has yet to show it. A slow load need not, nor a
        restart that is too short for a soft lock to go stale."""
        return self.answer(recipe, kind) in (Answer.NO, Answer.LOCAL) and not self.overlaps[self.cell(recipe, kind)] and \
            not FAULTS[kind].slow and not (kind == "bounce" and recipe.must_commit)

    def gaps(self, kind: str) -> list[str]:
        """Returns what is not proved yet about this kind of fault."""
        with self.mutex:
            hit = {recipe.name for recipe, each in +self.hits if each == kind}
        missed = ", ".join(recipe.name for recipe in self.recipes if recipe.name not in hit)
        return ([f"{kind} never hit a working job of {missed}"] if missed else []) + \
            sorted({f"the table says {self.answer(recipe, kind).value} for '{recipe.row}' and {self.columns[kind]}, but no jobs overlapped"
                    for recipe in self.recipes if self.lacks_overlap(recipe, kind)})

    def spell_safety(self, cell: Cell) -> str:
        hits = sum(count for (recipe, kind), count in self.hits.items() if cell[0] in recipe.rows and cell[1] == self.column(recipe, kind))
        blocked = f"+{self.blocked[cell]}" if self.tables.safety[cell] is Answer.STALE else ""
        return f"{self.tables.safety[cell].value} {self.overlaps[cell]}{blocked}/{hits}"

    def spell_progress(self, cell: Cell) -> str:
        hits = sum(count for (recipe, kind), count in self.hits.items()
                   if cell[0] in recipe.progress_rows and cell[1] == self.column(recipe, kind))
        return f"{self.tables.progress[cell].value} {self.losses[Loss.KILL, cell]}+{self.losses[Loss.SKIP, cell]}/{hits}"

    def report(self, seconds: float) -> bool:
        """Prints the results. Returns true if they prove the tables."""
        print(f"{self.faults.total()} faults and {self.jobs} jobs in {seconds:.0f} s: "
              + ", ".join(f"{self.faults[kind]} {kind}" for kind in self.columns))
        columns = list(dict.fromkeys([*self.columns.values(), *(self.column(*hit) for hit in self.hits)]))
        recipes = [*self.recipes, *(recipe for recipe, _ in self.hits)]
        show("overlaps(+blocked)/hits", [row for recipe in recipes for row in recipe.rows], columns, self.spell_safety)
        show("kills+skips/hits", [row for recipe in recipes for row in recipe.progress_rows],
             [column for column in columns if column not in AIMED], self.spell_progress)
        if drawn := {recipe.line for recipe, _ in +self.hits if recipe.drawn}:
            print(f"faults hit {len(drawn)} different draws of flags and script")
        if self.cron:
            print("runs of --try --every: " + ", ".join(f"{count} {what}" for what, count in self.cron.items()))
        if self.delays:
            print("from a break to the end of the job, at most: "
                  + ", ".join(f"{name} {max(delays):.2f} s" for name, delays in sorted(self.delays.items())))
        gaps = list(dict.fromkeys(gap for kind in self.columns for gap in self.gaps(kind))) + self.unproved
        for gap in gaps:
            print(f"NOT PROVED: {gap}")
        print(f"{len(self.violations)} violations" if self.violations else "no violation")
        return not self.violations and not gaps
