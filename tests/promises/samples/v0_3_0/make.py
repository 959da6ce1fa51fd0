"""Writes the samples. No byte of them is edited afterwards. The names with 1 end up in a checkpoint, those with 2 after it."""
import contextlib
import functools
import glob
import os
import sys
import time
from typing import Any

from .. import hosts
from ..archive import history, in_future, pack
from ..harness import crash, etcd, load, read, running, same, sh, stop, summary, until, work_anew
from ..mount import pick
from ..outputs import Outputs, Part, record
from .check import PARTS
from .kept import MAX_JOBS, NOBODY, PLACES, VISITORS, contents, fill, jobs

# These run on the host b, or wait on the host c, when the cluster crashes.
CLUSTER_JOBS = [
    "guard long --grace 24d --owner cron --mount b -- sleep 900",
    "guard open --slots 3 --take 2 --every 30d --mount b -- sleep 900",
    "guard unseen1 --every 30d --mount c -- true",
    "lock unseen2 30d --every 30d --wait --mount c",
] + (["guard abandoned1 --mount b -- sleep 900", "guard board1 --mount b -- sleep 900"] if VISITORS else [])


def expected(outcomes: bool = True) -> dict[str, Any]:
    return {"contents": contents("m", outcomes), "history": jobs(), **history(read("m/audit.jsonl")),
            "token": load("m/status.json")["log"]["next_token"] - 1}


def make_single() -> None:
    """The machine crashes with an open hold. Also writes the export."""
    with hosts.single("audit_max=512K", prefix=in_future()), running("sleep 900 9>m/locks/open@slots=3,take=2"):
        fill(1)
        while len(glob.glob("m.state/log.*")) < 2:
            read("m/locks/history")
        fill(2)
        sh("sleep 1.5; lokt export >export.json")
        pack("export", expected(outcomes=False), "mnt/export.json")
        want = expected()
        crash("m.state", "m")
    pack("single", want, "mnt/m.state")


def checkpoint_force() -> None:
    batches = load("m/status.json")["cluster"]["batches"]
    while load("m/status.json")["cluster"]["checkpoint"] <= batches:
        sh("dd if=/dev/zero of=b/files/churn bs=200K count=1 conv=notrunc")


def make_cluster() -> None:
    """Three hosts crash at once. The host c is stopped before, so it never sees its grants."""
    with etcd() as options, contextlib.ExitStack() as stack:
        # The session of c must last until the crash, also on a busy machine.
        for host, point in ("a", "m"), ("b", "b"), ("c,session_ttl=25s", "c"):
            stack.enter_context(hosts.host(options, f"host={host}" + (f",max_jobs={MAX_JOBS}" if VISITORS else ""), point))
        fill(1)
        sh("lokt lock unseen1 1h; lokt lock unseen2 1h")
        for job in CLUSTER_JOBS:
            stack.enter_context(running(f"lokt {job} 2>/dev/null"))
        until("the jobs of c wait", lambda: load("m/status.json")["totals"]["waiters"] == 2)
        time.sleep(1)
        stopped = stop("c")
        sh("lokt unlock unseen1")
        checkpoint_force()
        if PLACES:  # frames begin after the first checkpoint, so make some parts and an entry
            checkpoint_force()
            sh("seq 5000 >b/files/numbers")
        fill(2)
        sh("lokt unlock unseen2; sleep 1")
        want = expected() | {"cluster": pick(load("m/status.json")["cluster"], "name id epoch")}
        for name in "unseen1", "unseen2":
            same(f"{name} is granted", True, bool(load(f"m/status/{name}.json")["cooldown"]))
        if VISITORS:
            same("a visitor holds", "abandoned1", load("m/status/abandoned1.json")["holder"].get("no_run_of"))
            same("a job holds a slot", "open", load("m/status/board1.e.json")["holder"]["kind"])
        crash("m.state", "m", "b", stopped=stopped)
        sh("etcdctl --endpoints $CLIENT_URL snapshot save etcd.db")
    pack("cluster", want, "mnt/m.state mnt/etcd.db")


def make_notes() -> None:
    """Three mounts end as in a shutdown. The sample leaves out the state directory of one."""
    del os.environ["LOKT_MOUNT"]
    sh("install -d -o 65534 home; mkdir -p /run/systemd/system /var/lib/systemd/linger; touch /var/lib/systemd/linger/nobody")
    for who, point, options in ((NOBODY, "home/my-locks ä", "lease_ttl=9m --boot"), ("", "lost", "state=lost.state"),
                                ("", "all locks", "lease_ttl=7m,max_leases=9/20")):
        sh(f"{who} {in_future()} lokt mount '{point}' -o {options}; {who} lokt lock kept 30d")
        sh(f"umount '{point}'; rm -rf /run/systemd; sleep 2")
    pack("notes", {"options": sh("loktfs --options '/mnt/all locks'")},
         "mnt/home mnt/lost 'mnt/all locks' $(cd /; echo var/lib/lokt*)")


def without_notes(part: Part) -> Outputs:
    """Runs a part where `lokt mount` has not run before."""
    sh("mount -t tmpfs -o mode=755 lib /var/lib")
    return part()


def make_surface() -> None:
    record([functools.partial(without_notes, PARTS[name]) for name in ("export", "export-cluster", "surface", "surface-cluster")])


if __name__ == "__main__":
    work_anew()
    sh("echo 00000000-0000-4000-8000-000000000000 >/run/boot_id; mount --bind /run/boot_id /proc/sys/kernel/random/boot_id")
    {"single": make_single, "cluster": make_cluster, "notes": make_notes, "surface": make_surface}[sys.argv[1]]()
    sys.exit(summary())
