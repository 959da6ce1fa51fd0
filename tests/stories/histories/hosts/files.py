"""Checks that the files contain exactly the writes of processes that held their lock."""

from collections import Counter

from check import Violation

from .records import HostsHistory


def check_files(history: HostsHistory, copies: dict[str, dict[str, str]]) -> Counter[str]:
    """`copies` has the contents of each file on each host at the end. Marks the writes that are there, and returns how many
    had each result."""
    first, *others = copies
    for host in others:
        if copies[host] != copies[first]:
            raise Violation(f"the files of {first} and {host} differ")
    places = {}
    for name, contents in copies[first].items():
        at = 0
        for line in contents.splitlines(keepends=True):
            if (name, line) in places:
                raise Violation(f"a write is twice in {name}: {line!r}")
            places[name, line] = at
            at += len(line)
    results = Counter[str]()
    for claim in history.opens:
        end = claim.size
        for number, write in enumerate(claim.writes):
            line = f"{claim.key} {number}\n"
            place = places.pop((claim.spec, line), None)
            results[write.result] += 1
            if place is None:
                if write.result == "OK" and not history.undone(write.begun, write.ended):
                    raise Violation(f"write {number} succeeded, but is not in the file", claim)
                continue
            if end >= 0 and place != end:
                raise Violation(f"a file took the write of a lost lock: write {number} is at {place}, not at {end}", claim)
            if write.result == "ENOSPC" or any(after < write.begun and write.ended < down for _, after, down in history.restores):
                raise Violation(f"write {number} was refused or undone, but is in the file", claim)
            end = place + len(line)
            write.state = "held"
    for name, line in places:
        raise Violation(f"no process wrote this to {name}: {line!r}")
    return results
