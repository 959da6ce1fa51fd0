"""Reads the table of lokt(1) that says which recipe is safe against which fault."""

import enum
from pathlib import Path

MANUAL = Path(__file__).resolve().parents[3] / "tools/share/lokt.1.scd"
SECTION = "WHICH RECIPE IS SAFE"


class Answer(enum.Enum):
    YES = "yes"
    LATE = "late"
    NO = "no"
    STALE = "stale"


Cell = tuple[str, str]  # a row and a column
Table = dict[Cell, Answer]


def read(manual: Path, rows: set[str], columns: set[str]) -> Table:
    """Raises ValueError unless the table has exactly these rows and columns, so that no cell goes unchecked."""
    lines: list[list[str]] = []
    for line in manual.read_text(encoding="utf-8").partition(f"\n# {SECTION}\n")[2].partition("\n# ")[0].splitlines():
        if line.startswith(("[", "|")):
            lines.append([])
        if lines and line.startswith(("[", "|", ":")):
            lines[-1].append(line[2:].strip(" *"))
    table = {(row, column): Answer(word) for row, *words in lines[1:] for column, word in zip(lines[0][1:], words, strict=True)}
    if odd := table.keys() ^ {(row, column) for row in rows for column in columns}:
        raise ValueError("the manual and the proof differ in the cell '{}', '{}'".format(*min(odd)))
    return table
