"""Writes the samples. No byte of them is edited afterwards."""
import glob
import hashlib
import json
import os
import re
import signal
import sys
import time
from typing import Any

from . import check
from .harness import SAMPLES, etcd, load, mounted, read, running, sh, summary, tally, until, work_anew
from .mount import contents, pick
from .playground import call, started, stored
from .surface import members, surface

YEAR_2099 = 4070995200  # seconds since 1970

# This part ends up in a checkpoint.
EARLY = r'''
nobody() { setpriv --reuid=65534 --regid=65534 --clear-groups "$@"; }
lokt lock build 30d; lokt renew build; lokt lock stage 29d --owner ci:7
nobody sh -c 'echo 720h >m/leases/nobodys'
lokt freeze frozen 30d --reason 'the "db" wird größer'; lokt freeze run/absent.lock 30d
cd m/files
mkdir -p d/empty ../run/d; echo kept >d/file; echo more >>d/file; ln d/file linked; ln -s d/file symlink; : >nothing
seq 1000 >large; truncate -s 70000 large; chmod 640 large; touch -d 2001-02-03 large; lokt freeze files/large 30d
nobody sh -c 'echo nobody >"a name ä %2F"'; echo odd >$'\377\n"'; chown 1234:5678 d/empty; echo 1 >../run/d/pid'''

# This part ends up in the lines after the checkpoint.
LATE = r'''
lokt lock late 30d; lokt renew late; lokt freeze later 30d --reason r
lokt lock gone 1h; lokt unlock gone --force; lokt freeze x 1h; lokt unfreeze x
lokt guard build -w 20ms -- true || :; lokt freeze short 50ms; (sleep 0.3) 9>m/locks/short2@ttl=50ms
cd m/files
echo a >a; echo b >b; mv a b; ln b b2; ln -s b b3; mkdir e f; rmdir f; chmod 700 e
exec 8>t; echo t >&8; rm t; echo again >>b; truncate -s 4 b
exec 7>fenced; flock -s 7; flock 7; lokt unlock files/fenced --force; flock -u 7; sleep 1.5'''

# These holds and this waiter are there when the machine crashes.
HOLDER = '''bash -c '
exec 3>m/locks/open 4>m/locks/gpu@slots=4 5>m/locks/one+two@shared,ttl=30d 6<m/files/d/file
flock 6; flock m/files/linked true 2>/dev/null & exec sleep 300' '''


def expected() -> dict[str, Any]:
    log = read("m/audit.jsonl")
    return {"contents": contents("m"), "log_bytes": len(log), "log_sha256": hashlib.sha256(log).hexdigest(),
            "token": max(json.loads(line).get("token", 0) for line in log.splitlines())}


def crash(*points: str) -> None:
    """Kills the daemons of these mounts. Each process is stopped first, or it would restart the other."""
    daemons = [load(f"{point}/status.json")["daemon"] for point in points]
    for sig in signal.SIGSTOP, signal.SIGKILL:
        for daemon in daemons:
            os.kill(daemon["supervisor_pid"], sig)
            os.kill(daemon["pid"], sig)
    sh("flock state/lock true")


def pack(name: str, want: dict[str, Any], paths: str, version: str = "8bc865d") -> None:
    if tally["failed"]:
        return
    with open("expected.json", "w") as file:
        json.dump(want, file)
    sh("tar --sparse --sort=name --numeric-owner --exclude='*.log' --exclude='*.tmp' "
       f'-cJf "$SAMPLES/{name}-{version}.txz" expected.json {paths}')


def make_single() -> None:
    days = int((YEAR_2099 - time.time()) / 86400)
    future = f'env LD_PRELOAD="$FAKETIME_LIB" FAKETIME=+{days}d DONT_FAKE_MONOTONIC=1 NO_FAKE_STAT=1'
    with mounted("state=$PWD/state,allow_other,audit_max=512K", prefix=future):
        sh(EARLY)
        with running(HOLDER):
            until("flock waits", lambda: load("m/status.json")["totals"]["waiters"])
            while len(glob.glob("state/log.*")) < 2:
                read("m/locks/history")
            sh(LATE)
            want = expected()
            crash("m")
    pack("single", want, "state")


def make_cluster() -> None:
    with (etcd() as options,
          mounted(options + ",session_ttl=3s,host=a,state=$PWD/state,max_file_size=512K"),
          mounted(options + ",session_ttl=3s,host=b,state=$PWD/bs", "b")):
        sh(EARLY)
        sh("lokt lock of-b 30d --mount b; echo b >b/files/of-b")
        with running(HOLDER):
            until("flock waits", lambda: load("m/status.json")["totals"]["waiters"])
            sh("for i in {1..12}; do dd if=/dev/zero of=b/files/churn bs=400K count=1; done; rm b/files/churn")
            until("etcd has a checkpoint", lambda: load("m/status.json")["cluster"]["checkpoint"])
            sh(LATE)
            want = expected() | {"cluster": pick(load("m/status.json")["cluster"], "name id epoch")}
            has_entries = load("m/status.json")["cluster"]["rules"] > 1
            crash("m", "b")
            if has_entries:
                check.compact()
            sh("etcdctl --endpoints $CLIENT_URL snapshot save etcd.db")
    pack("cluster", want, "state etcd.db", "rules-2" if has_entries else "8bc865d")


def items_fill() -> str:
    """Creates, changes and deletes items. Returns the id of a deleted item whose shard was compacted since."""
    ids = [f"{i % 16:x}0000000-0000-4000-8000-{i:012}" for i in range(20)]
    for i, item in enumerate(ids):
        body = {"id": item, "name": f"Größe 鍵 {i}", "description": 'a "padlock"\n' * (i % 2),
                "status": ["Draft", "Active", "Archived"][i % 3], "metadata": {"n": [i, 1.5, None]}}
        call("POST /api/items", body, 201, node=i % 3)
    time.sleep(1)
    call("PUT /api/items/" + ids[16], {"name": "x"})
    call("DELETE /api/items/" + ids[16], code=204)
    for i in range(70):
        call("PUT /api/items/" + ids[0], {"description": f"{i} " + "x" * 4000})
    sh("""grep -q '"keep"' pg/node0/mount/files/items/00/log.jsonl""")
    for i in 1, 2:
        call("PUT /api/items/" + ids[1], {"name": f"version {i + 1}"}, If_Match=str(i))
    call("DELETE /api/items/" + ids[2], code=204)
    return ids[16]


def make_playground() -> None:
    with started() as said:
        password = re.findall(r"admin\W+([0-9a-f]{16})", said)[0]
        call("POST cluster/snapshot", {})
        deleted = items_fill()
        token = call("POST security/login", {"role": "admin", "password": password})["token"]
        settings = {"rate": 77, "connections": 33, "rules": [{"action": "deny", "network": "192.0.2.0/24"}]}
        call("PUT security/settings", settings, Authorization="Bearer " + token)
        sh("lokt freeze deploy 30d --reason sample --mount pg/node0/mount")
        call("POST mosaic/start", {"columns": 6, "rows": 4, "workers": 3, "seed": 7}, None)
        until("the mosaic is verified", lambda: call("GET mosaic")["state"] == "verified")
        want = {"items": stored(0), "deleted": deleted, "throwaway_password": password,
                "freezes": contents("pg/node0/mount")["freezes"]}
    sh("for wal in pg/node?/etcd/member/wal/*.wal; do fallocate -d $wal; done")
    pack("playground", want, "pg")


def leaves(paths: set[str]) -> list[str]:
    """Returns the paths that no longer one implies."""
    return sorted(path for path in paths if not any(other.startswith((path + ":", path + ".", path + "[")) for other in paths))


def make_surface() -> None:
    """Writes the members that three runs have in common."""
    common: dict[str, set[str]] = {}
    for part in [check.cluster, check.playground, surface] * 3:
        work_anew()
        for name, value in part().items():
            common[name] = common.get(name, members(value)) & members(value)
    lines = [f"{json.dumps(name)}:{json.dumps(leaves(paths))}" for name, paths in common.items()]
    if not tally["failed"]:
        (SAMPLES / "surface-8bc865d.json").write_text("{" + ",\n".join(lines) + "}\n")


if __name__ == "__main__":
    work_anew()
    {"single": make_single, "cluster": make_cluster, "playground": make_playground, "surface": make_surface}[sys.argv[1]]()
    sys.exit(summary())
