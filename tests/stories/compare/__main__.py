"""Runs the comparison that __init__.py describes. Prints a line for each fault, and exits with 1 if there is any."""
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from itertools import product
from pathlib import Path

from .cells import CALLERS, Cell, cells_of
from .differences import RULES, Difference, listed
from .trial import WRAPPERS, Sight, observe

SIDE_BY_SIDE = 16
Sights = dict[tuple[Cell, str], Sight]


def callers() -> list[str]:
    if subprocess.run([*CALLERS["pid1"], "true"], stderr=subprocess.DEVNULL, check=False).returncode == 0:
        return list(CALLERS)
    print("no pid namespaces here: the command does not run as PID 1")
    return [caller for caller in CALLERS if caller != "pid1"]


def observe_all(cells: list[Cell]) -> Sights:
    trials = list(product(cells, WRAPPERS))
    with ThreadPoolExecutor(SIDE_BY_SIDE) as pool:
        return dict(zip(trials, pool.map(lambda trial: observe(*trial), trials)))


def differences(sights: Sights, wrapper: str) -> Iterator[Difference]:
    for (cell, its_wrapper), wrapped in sights.items():
        bare = sights[cell, "bare"]
        if its_wrapper == wrapper and "trouble" not in bare | wrapped:
            exiting = sights.get((replace(cell, manner="exits"), "bare"), {})
            for aspect in sorted(bare.keys() | wrapped.keys()):
                if bare.get(aspect) != wrapped.get(aspect):
                    yield Difference(cell, aspect, bare, wrapped, exiting)


def unlisted(sights: Sights, rows: dict[str, bool]) -> Iterator[str]:
    for it in differences(sights, "guard"):
        if not any(RULES[row](it) for row in rows if row in RULES):
            yield f"lokt-guard(7) does not list this: {it}; flock(1) has {sights[it.cell, 'flock'].get(it.aspect)!r}"


def broken(sights: Sights) -> Iterator[str]:
    return (f"{cell}: {sight['trouble']}" for (cell, _), sight in sights.items() if "trouble" in sight)


def untrue(sights: Sights, rows: dict[str, bool]) -> Iterator[str]:
    of_guard, of_flock = list(differences(sights, "guard")), list(differences(sights, "flock"))
    for row, flock_too in rows.items():
        if row not in RULES or not any(map(RULES[row], of_guard)):
            yield f"lokt-guard(7) lists a difference that never shows: {row}"
        elif any(map(RULES[row], of_flock)) != flock_too:
            yield f"lokt-guard(7) is wrong about flock(1): {row}"


def main(manual: str, *words: str) -> int:
    rows, possible = listed(Path(manual)), callers()
    cells = [cell for caller in possible for cell in cells_of(caller) if set(words) <= set(str(cell).split())]
    sights = observe_all(cells)
    faults = [*broken(sights), *unlisted(sights, rows)]
    if not words:
        faults += untrue(sights, {row: too for row, too in rows.items() if row != "PID 1" or "pid1" in possible})
    print(*faults, f"{len(cells)} cells, {len(faults)} faults", sep="\n")
    return 1 if faults or not cells else 0


sys.exit(main(*sys.argv[1:]))
