"""Plants faults in copies of C sources, and checks that a simulator catches each. LOKT_PLANT=<fault> enables one fault.

A fault has one or more places. A place is three strings: a file's name, the old text, and the new text. In the new text,
@ stands for the old text, and ON is true if the fault is enabled.
"""

import os
import re
import subprocess
import sys
from typing import Mapping, Optional, Sequence

HEAD = """#include <stdlib.h>
#include <string.h>
#define PLANTED(name) (getenv("LOKT_PLANT") && strcmp(getenv("LOKT_PLANT"), name) == 0)
"""

Faults = Mapping[str, Sequence[str]]  # the places of each fault, one after the other


def alter(faults: Faults, name: str, text: str) -> str:
    """Plants the faults of one file. Its layout does not matter."""
    for fault, places in faults.items():
        for file, there, instead in zip(places[::3], places[1::3], places[2::3]):
            if file != name:
                continue
            instead = re.sub(r"\bON\b", f'PLANTED("{fault}")', instead).replace("@", there)
            text, count = re.subn(r"\s*".join(map(re.escape, re.findall(r"\w+|\S", there))), instead, text)
            if count != 1:
                sys.exit(f"cannot plant {fault}: {name} has its place {count} times; plant it anew in {sys.argv[0]}")
    return HEAD + text


def write(faults: Faults, directory: str, *sources: str) -> None:
    """Writes planted_NAME for each source."""
    for source in sources:
        name = os.path.basename(source)
        with open(source, encoding="utf-8") as old, open(f"{directory}/planted_{name}", "w", encoding="utf-8") as new:
            new.write(alter(faults, name, old.read()))


def violation(fault: str, command: Sequence[str], mark: str) -> Optional[str]:
    """Returns the judge's first complaint, which follows `mark`, or None. A crash does not count."""
    with subprocess.Popen(command, env={**os.environ, "LOKT_PLANT": fault}, stdout=subprocess.PIPE, text=True) as run:
        assert run.stdout
        found = next((line.split(mark)[1].strip()[:100] for line in run.stdout if mark in line), None)
        run.kill()
        return found


def check(commands: Mapping[str, Sequence[str]], mark: str = "violation: ") -> bool:
    """Runs the command of each fault with that fault awake. Returns true if a fault is not caught."""
    missed = False
    for fault, command in commands.items():
        found = violation(fault, command, mark)
        print(f"{fault:26} {found or 'NOT CAUGHT'}", flush=True)
        missed |= not found
    return missed
