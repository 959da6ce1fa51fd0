#!/usr/bin/env python3
"""Finds the tests that the arguments of tools/test mean: pick.py BUILD WORD…

A word is the name of a test or a suite, or the path of a test's script or C file, or the end of that path. It may also
be a folder, or a pattern such as '*freeze*'. It prints one name on each line.
Exits with 64, and prints only the error, if a word matches no test or if two tests share a name.
"""
import collections
import difflib
import fnmatch
import json
import os
import re
import sys
from pathlib import Path


def runs(test, path):
    """Returns true if the test's command has a file whose path ends with this one."""
    tail = re.sub(r"^(\.\./)+|\.c$", "", os.path.relpath(path) if os.path.isabs(path) else os.path.normpath(path))
    return any("/tests/" in word and word.endswith("/" + tail) for word in test["cmd"])


def lies_in(test, folder):
    """Returns true if the test's script is below this folder of the tree, or its program below that folder of the build."""
    words = [os.path.normpath(word) for word in test["cmd"] if not word.endswith("/harness/helpers/strict")]
    return any(f"/{os.path.relpath(folder)}/" in word for word in words)


def functional(tests):
    """Returns the names of the tests that --functional runs, or of all if it runs none of them."""
    short = [test for test in tests if not any(suite.endswith((":extra", ":proof")) for suite in test["suite"])]
    return {test["name"] for test in short or tests}


def meant(word, tests):
    """Returns the names that a word means. If a test is named after the script, its variants are left out."""
    names = {test["name"] for test in tests}
    if word in names:
        return {word}
    if re.search(r"[*?[]", word):
        return functional([test for test in tests if fnmatch.fnmatch(test["name"], word)])
    if ("/" in word or word == "tests") and os.path.isdir(word):
        return functional([test for test in tests if lies_in(test, word)])
    if "/" not in word and "." not in word:
        return {test["name"] for test in tests if any(suite.endswith(":" + word) for suite in test["suite"])}
    users = {test["name"] for test in tests if runs(test, word)}
    return users & {Path(word).stem} or users or names & {word.removesuffix(".sh")}


def near(word, tests):
    """Returns up to eight names that contain the word or are spelled like it."""
    stem = Path(word).stem.lower()
    names = sorted({test["name"] for test in tests}, key=lambda name: (len(name), name))
    found = [name for name in names if stem and stem in name][:5] + difflib.get_close_matches(stem, names)
    return list(dict.fromkeys(found))


def main(build, *words):
    tests = json.loads(Path(build, "meson-info/intro-tests.json").read_text())
    name, count = collections.Counter(test["name"] for test in tests).most_common(1)[0]
    if count > 1:
        print(f"tools/test: {count} tests are named '{name}'; rename one", file=sys.stderr)
        return 64
    chosen = {word: meant(word, tests) for word in words}
    for word, names in chosen.items():
        if not names:
            similar = ", ".join(near(word, tests))
            advice = f"similar names are {similar}" if similar else "tools/test --list prints all names"
            print(f"tools/test: no test is named '{word}'; {advice}", file=sys.stderr)
    if not all(chosen.values()):
        return 64
    print(*sorted(set().union(*chosen.values())), sep="\n")
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
