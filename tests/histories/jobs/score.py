"""What the run has seen in each cell of the table, and the verdict."""

import threading
from collections import Counter

from .recipes import Recipe
from .table import Answer, Cell, Table

STARVED_MOST = 2  # sessions in a short run


class Score:
    def __init__(self, table: Table, recipes: list[Recipe], columns: dict[str, str]) -> None:
        """`columns` has the column of each kind of fault in this run."""
        self.table, self.recipes, self.columns = table, recipes, columns
        self.mutex = threading.Lock()
        self.faults = Counter[str]()
        self.hits = Counter[tuple[Recipe, str]]()  # faults that met a working job while another waited
        self.overlaps, self.blocked = Counter[Cell](), Counter[Cell]()
        self.jobs = 0
        self.delays: dict[str, list[float]] = {}  # for each recipe, the seconds from the start of `unlock --force` to the end of the job
        self.violations: list[str] = []
        self.starved: set[str] = set()  # the lost sessions that no fault was aimed at, and that let jobs overlap

    def cell(self, recipe: Recipe, kind: str) -> Cell:
        return recipe.row, self.columns[kind]

    def answer(self, recipe: Recipe, kind: str) -> Answer:
        return self.table[self.cell(recipe, kind)]

    def count(self, kind: str) -> None:
        with self.mutex:
            self.faults[kind] += 1

    def violate(self, text: str) -> None:
        with self.mutex:
            self.violations.append(text)
            print(f"VIOLATION: {text}", flush=True)

    def note_starved(self, session: str) -> None:
        """A busy machine may starve a host now and then. If it happens often, some safe fault ends sessions."""
        print("a host has lost its session unplanned, so a lock is replaced", flush=True)
        self.starved.add(session)
        if len(self.starved) > STARVED_MOST + self.faults.total() // 500:
            self.violate(f"{len(self.starved)} sessions were lost without a fault of their host")

    def lacks_overlap(self, recipe: Recipe, kind: str) -> bool:
        """Returns true if the table says `no`, and the referee has yet to show it."""
        return self.answer(recipe, kind) is Answer.NO and not self.overlaps[self.cell(recipe, kind)]

    def gaps(self, kind: str) -> list[str]:
        """Returns what is not proved yet about this kind of fault."""
        missed = ", ".join(recipe.name for recipe in self.recipes if not self.hits[recipe, kind])
        return ([f"{kind} never hit a working job of {missed}"] if missed else []) + \
            sorted({f"the table says no for '{recipe.row}' and {self.columns[kind]}, but no jobs overlapped"
                    for recipe in self.recipes if self.lacks_overlap(recipe, kind)})

    def spell(self, cell: Cell) -> str:
        hits = sum(count for (recipe, kind), count in self.hits.items() if self.cell(recipe, kind) == cell)
        blocked = f"+{self.blocked[cell]}" if self.table[cell] is Answer.STALE else ""
        return f"{self.table[cell].value} {self.overlaps[cell]}{blocked}/{hits}"

    def report(self, seconds: float) -> bool:
        """Prints the results. Returns true if they prove the table."""
        print(f"{self.faults.total()} faults and {self.jobs} jobs in {seconds:.0f} s: "
              + ", ".join(f"{self.faults[kind]} {kind}" for kind in self.columns))
        columns = list(dict.fromkeys(self.columns.values()))
        print(f"{'overlaps(+blocked)/hits':31}" + "".join(f"{column:16}" for column in columns).rstrip())
        for row in dict.fromkeys(recipe.row for recipe in self.recipes):
            print(f"{row:31}" + "".join(f"{self.spell((row, column)):16}" for column in columns).rstrip())
        if self.delays:
            print("from a break to the end of the job, at most: "
                  + ", ".join(f"{name} {max(delays):.2f} s" for name, delays in sorted(self.delays.items())))
        gaps = list(dict.fromkeys(gap for kind in self.columns for gap in self.gaps(kind)))
        for gap in gaps:
            print(f"NOT PROVED: {gap}")
        print(f"{len(self.violations)} violations" if self.violations else "no violation")
        return not self.violations and not gaps
