"""What a mount shows: its files, leases, freezes and log."""
import hashlib
import json
import os
import stat
from pathlib import Path
from typing import Any

from .harness import load, read


def pick(source: dict[str, Any], keys: str) -> dict[str, Any]:
    return {key: source.get(key) for key in keys.split()}


def describe(path: str) -> list[int | str]:
    info = os.lstat(path)
    about: list[int | str] = [info.st_mode, info.st_uid, info.st_gid, info.st_nlink]
    if stat.S_ISLNK(info.st_mode):
        about.append(os.readlink(path))
    if stat.S_ISREG(info.st_mode):
        digest = hashlib.sha256(read(path)).hexdigest()[:16]
        about += [int(info.st_mtime), digest, os.getxattr(path, "user.lokt.version").decode()]
    return about


def freezes(status: dict[str, Any]) -> dict[str, Any]:
    return {freeze["name"]: pick(freeze, "owner uid ttl_ms reason") for freeze in status["freezes"]}


def contents(point: str) -> dict[str, Any]:
    """Returns all that a mount promises to keep."""
    status = load(f"{point}/status.json")
    files = {str(Path(folder, name).relative_to(point)): describe(f"{folder}/{name}")
             for folder, folders, others in os.walk(f"{point}/files") for name in folders + others}
    leases = {lock["name"]: pick(holder, "owner uid token ttl_ms renewals")
              for lock in status["locks"] for holder in lock["holders"] if holder["kind"] == "lease"}
    frozen = freezes(status)
    return {"files": files, "leases": leases, "freezes": frozen, "counts": [len(files), len(leases), len(frozen)]}


def events(kinds: str, start: int = 0) -> dict[str, list[Any]]:
    """Returns the lines of each kind in the log of m/, from the byte `start` on."""
    lines = [json.loads(line) for line in read("m/audit.jsonl")[start:].splitlines()]
    return {kind: [line for line in lines if line["event"] == kind] for kind in kinds.split()}
