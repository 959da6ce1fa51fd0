#!/usr/bin/env python3
"""Checks that each abbreviation of a long flag that was unambiguous in a release still means that flag.

The flags of the releases are in flags.txt. If a new flag of lokt fails this test, give its row a `.release`
(tools/lokt/base/args.h). If its whole name is such an abbreviation, or it is a flag of loktfs, choose another name.
No command gets past its arguments, so the test needs no mount. LOKT_BUILD is the build directory.
"""
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
BUILD = Path(os.environ.get("LOKT_BUILD", HERE / "../../build")).resolve()


def released():
    """Returns {(command, abbreviation): (release, flag)}. A flag that takes a value ends with "="."""
    names: dict[str, dict[str, str]] = {}
    meanings: dict[tuple[str, str], tuple[str, str]] = {}
    for line in (HERE / "flags.txt").read_text().splitlines():
        if not line or line.startswith("#"):
            continue
        release, command, flags = re.findall(r"^(\S+) (.+):(.*)$", line)[0]
        known = names.setdefault(command, {"help": "help"})
        for flag in flags.split():
            known.update((name.rstrip("="), flag.split("|")[0]) for name in flag.split("|"))
        for name, flag in known.items():
            for typed in (name[:end] for end in range(1, len(name) + 1)):
                if typed == name or {known[other] for other in known if other.startswith(typed)} == {flag}:
                    meanings.setdefault((command, typed), (release, flag))
    return meanings


def run(program, *args):
    return subprocess.run([BUILD / program, *args], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, encoding="utf-8", timeout=300).stdout


def lokt_meaning(words, typed):
    """Returns the flag that lokt names when it refuses a value too many or too few, or else its message."""
    said = run("lokt", *words, f"--{typed}=1", "--no-such-flag")
    if found := re.search(r"--(\S+) takes no value", said):
        return found[1]
    said = run("lokt", *words, "x", f"--{typed}")  # it is --help, lacks its value, or is no flag
    if found := re.search(r"--(\S+) needs a value", said):
        return found[1] + "="
    return "help" if said.startswith("usage: ") else said.strip()


def loktfs_meaning(typed, flag, folder):
    """loktfs names no flag. So the abbreviation must do what the flag does, and must not be a flag of its own."""
    def answer(name):
        value = ["7"] if flag.endswith("=") else []
        return run("loktfs", "-o", f"state={folder}", f"--{name}", *value, "--options", folder)

    name = flag.rstrip("=")
    if typed != name and re.search(rf"--{typed}\s", run("loktfs", "--help")):
        return typed
    said = answer(typed)
    return flag if said == answer(name) and not said.startswith("loktfs: unknown") else said.strip()


def main():
    has_playground = (BUILD / "tools/demos/playground/lokt-playground").exists()
    tried = lost = 0
    with tempfile.TemporaryDirectory() as folder:
        for (command, typed), (release, flag) in released().items():
            program, *words = command.split()
            if "playground" in words and not has_playground:
                continue
            for alias in words[0].split(",") if words else [""]:
                if program == "lokt":
                    meaning = lokt_meaning([alias, *words[1:]], typed)
                else:
                    meaning = loktfs_meaning(typed, flag, folder)
                tried += 1
                if meaning != flag:
                    lost += 1
                    print("FAIL:", program, *filter(None, [alias, *words[1:]]), f"--{typed} was --{flag} in {release}; now: {meaning}")
    print(f"{tried} abbreviations, {lost} lost" + ("" if has_playground else "; the playground is not built"))
    return lost > 0 or tried == 0


sys.exit(main())
