"""Compares two files of ask.py. Fails unless their differences are exactly those of corrected.txt.

    python3 -m answers.differences single|cluster OLD NEW
"""
import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

# Only the type of these members is compared. A duration that the caller has chosen is not a time.
TIMES = r"now|.*since|expires_at|commit_time|ts|.*_ts|.*_ns|(?!ttl_|overdue_|every_|retry_).*_ms"
IDS = r"(.*_)?(pid|token|seq|id)|h|prev|head|commit|epoch|handle|file|lock_owner"
POSITIONS = r"lines|batches|revision|checkpoint|raft_index|(used|db)_bytes"  # how far the log and etcd have come
MASKED = re.compile(f"{TIMES}|{IDS}|{POSITIONS}|detail|advice|rules")  # each release may have another version of the rules

# Guard ends its labels with a random id, and each build has its own version number.
IN_TEXTS = re.compile(r"[0-9a-f]{8,}|\d+\.\d+\.\d+")

# A difference names no time of day, since corrected.txt could not list it.
A_TIME = re.compile(r'"\d{4}-\d\d-\d\dT[\d:.]+Z"')

IN_CLUSTER = " (in a cluster)"


def shown(value: Any) -> str:
    return IN_TEXTS.sub("*", json.dumps(value)) if isinstance(value, str) else json.dumps(value)


def differences(path: str, old: Any, new: Any) -> Iterator[str]:
    """Yields a sentence for each difference, except for a member that only `new` has."""
    if type(old) is type(new) and MASKED.fullmatch(path.rpartition(".")[2]):
        return
    if isinstance(old, dict) and isinstance(new, dict):
        for key in old:
            yield from differences(f"{path}.{key}", old[key], new[key]) if key in new else [f"{path}.{key} is gone"]
    elif isinstance(old, list) and isinstance(new, list):
        if len(old) != len(new):
            yield f"{path} had {len(old)} elements, and has {len(new)}"
        for index, pair in enumerate(zip(old, new)):
            yield from differences(f"{path}[{index}]", *pair)
    elif shown(old) != shown(new):
        yield A_TIME.sub("a time", f"{path} was {shown(old)}, and is {shown(new)}")


def corrected(kind: str) -> Iterator[tuple[str, str]]:
    """Yields each line of the list with each difference that is indented below it. A single host has no member `cluster`,
    and no difference that ends with IN_CLUSTER."""
    line = ""
    for text in Path(__file__).with_name("corrected.txt").read_text().splitlines():
        if not text.startswith("\t"):
            line = text
        elif kind == "cluster" or not (".cluster." in text or text.endswith(IN_CLUSTER)):
            yield line, text.strip().removesuffix(IN_CLUSTER)


def report(title: str, pairs: list[tuple[str, str]]) -> None:
    for line in dict(pairs):
        print(f"FAIL: {title}\n{line}", *(text for owner, text in pairs if owner == line), sep="\n\t")


def main(kind: str, *paths: str) -> int:
    old, new = (json.loads(Path(path).read_text()) for path in paths)
    found = [(line, text) for (line, before), (_, after) in zip(old, new, strict=True) for text in differences("", before, after)]
    listed = list(corrected(kind))
    report("the answer has changed", [pair for pair in found if pair not in listed])
    report("corrected.txt has a difference that did not occur", [pair for pair in listed if pair not in found])
    print(f"{len(old)} lines, of which {len(dict(found))} differ")
    return int(set(found) != set(listed))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
