"""Picks a random combination of flags for `lokt guard`, and a random script to wrap around its command."""

import dataclasses
import random
import re
import shlex

from .recipes import CLOSE, GRACE, Recipe

# How the hold is kept, and the flag's row in the second table.
KEEPING = {"": "", "--ttl none": "", "--ttl $TTL": "--ttl", "--grace 2m": "--grace", "--grace $GRACE": "--grace, past DUR"}

# How a job is ended. A --kill-after that is meant for --max-time must not delay the kill after a lost hold.
ENDING = ["", "--max-time 1h", "--max-time 1h --kill-after 1h", "--on-lost term --kill-after $KILL_AFTER",
          "--max-time 1h --on-lost term --kill-after $KILL_AFTER"]

SWITCHES = ["--close", "--reenter", "--timeout 10m", "--wait", "--quiet"]

# Scripts for bash(1). WORK is the recipe's own command, and INNER a `guard --reenter` that asks for the same slots.
WAITING = ["exec WORK", "WORK; exit", "exec INNER WORK"]
BARE = ["WORK {LOKT_FD}>&-; exit", "INNER WORK {LOKT_FD}>&-; exit"]
LEAVING = ["WORK &", "setsid -f WORK"]


def lacks(offered: str, words: str) -> list[str]:
    """Returns the long flags among these words that a command's help does not name."""
    return [flag for flag in re.findall(r"--\w[\w-]*", words) if flag not in offered]


def draw(recipe: Recipe, dice: random.Random, offered: str) -> Recipe:
    """Returns the recipe with further flags, and with a script around its command. `offered` is the help of `guard`."""
    def choose(choices: list[str]) -> str:
        return dice.choice([choice for choice in choices if not lacks(offered, choice)])

    head, work = recipe.line.split(" -- ", 1)
    keeping, ending = choose(list(KEEPING)), choose(ENDING)
    switches = [choose(["", "", switch]) for switch in SWITCHES if switch not in head]
    closes = "--close" in switches  # no process has a descriptor then, so a child that is left has no lock
    script = choose([each.replace("INNER", " ".join(["lokt guard $NAME", *re.findall(r"--(?:slots|take) \d+", head), "--reenter --"]))
                     for each in WAITING + ([] if closes else BARE + LEAVING * 2)])
    watch = "" if "--reenter" in switches else "$WATCH"  # guard refuses the two together
    line = " ".join(filter(None, [head, keeping, ending, *switches, watch, "-- bash -c", shlex.quote(script.replace("WORK", work))]))
    rows = [GRACE] * keeping.startswith("--grace") + [CLOSE] * closes or [recipe.row]
    return dataclasses.replace(recipe, line=line, row=rows[0], also=tuple(rows[1:]), leaves=script in LEAVING,
                               flags=(*recipe.flags, *filter(None, [KEEPING[keeping]])))
