"""Opens the samples, and compares what is found with the expected.json of each."""
import contextlib
import glob
import os
import sys
from typing import Any

from .. import hosts
from ..archive import history_is_there, unpack
from ..harness import etcd, etcd_restore, load, same, sh, sh_json, until
from ..mount import events
from ..outputs import Outputs, Part, check
from .kept import NOBODY, PLACES, RETRIES, VISITORS, contents, jobs, last_exit, visits
from .names import names
from .surface import surface, surface_cluster

MINUTE_MS = 60_000
HOUR_MS = 3_600_000
LOSS_JUMP = 10**15  # the tokens are above this after a lost state


def terms_apply(what: str, want: Any) -> None:
    """Leases and cooldowns still have their time, and leases their slots."""
    same(f"{what}: tokens grow", True,
         int(sh("lokt guard open --slots 3 --take 3 -w 30 -- printenv LOKT_TOKEN")) > want["token"])
    for n in 1, 2:
        same(f"{what}: the lease has its time", True, load(f"m/status/pool{n}.json")["holder"]["remaining_ms"] > 719 * HOUR_MS)
        same(f"{what}: the cooldown has its time", True,
             load(f"m/status/job-exit{n}.json")["cooldown"]["remaining_ms"] > 719 * HOUR_MS)
        same(f"{what}: the free slots", "1,4\n", sh(f"lokt guard pool{n} --slots 5 --take 2 -n -- printenv LOKT_SLOT"))
        for refused in f"pool{n} --slots 5 --take 3", f"wide{n} --slots 300 --take 101":
            sh(f"lokt guard {refused} -n -- true", 2)


def all_is_there(what: str, want: Any) -> None:
    same(what, want["contents"], contents("m"))
    same(f"{what}: stats", want["history"], jobs())
    history_is_there(what, want)
    terms_apply(what, want)


def all_can_be_used() -> None:
    sh("lokt guard job-exit1 --every 1m -n -- true", 2)
    sh("lokt lock pool1 1h --slots 5 --take 3 --owner big --reenter")
    sh("lokt unlock left1 --exit 9; lokt guard right1 --slots 3 --take 3 -n -- true")
    same("the outcome of an old lease", 9, last_exit("left1"))


def retries_work() -> None:
    """A failed job is repeated, and a successful one is not."""
    codes = {"job-exit2": 0, "job-good1 --slots 2": 2}
    if RETRIES:
        codes |= {f"retry{n}-{end}": code for n in (1, 2) for end, code in (("0", 2), ("5", 0), ("untold", 0))}
    for name, code in codes.items():
        sh(f"lokt guard {name} --every 1m --retry 1ms -w 1 -- true", code)


def only_runs_count() -> None:
    """All these jobs have failed, and each is now held by a lease. Only the success of a run ends that trouble."""
    for point in "m", "n":
        same(f"{point}: visits", {"visitors": ["visited1", "visited2"], "refused": ["refused1", "refused2"]}, visits(point))
    for n in 1, 2:
        same("the runs beside visitors", ["f", "f", "ff"],
             [load(f"m/jobs/{name}{n}")["jobs"][0]["runs"] for name in ("visited", "abandoned", "leased")])
        for name, code in ("visited", 2), ("leased", 0), ("reentered", 0):
            sh(f"lokt unlock {name}{n} --exit 0")
            sh(f"lokt jobs --trouble {name}{n}", code)
        sh(f"lokt jobs --trouble refused{n}", 3)


def slots_are_named() -> None:
    """The hold on a slot has ended with its host. The frozen slot and the leased ones are not handed out."""
    for n in 1, 2:
        same("the pool is fair", PLACES, "; fair" in sh(f"lokt status board{n}"))
        same("the free slots", "e,f\n", sh(f"lokt guard board{n} --take 2 -w 30 --mount n -- printenv LOKT_SLOT"))
        sh(f"lokt guard board{n} --take 3 -n -- true", 2)
        sh(f"lokt unlock board{n} --owner pair")
        same("a released slot", "b\n", sh(f"lokt guard board{n} -n -- printenv LOKT_SLOT"))


def single() -> Outputs:
    want = unpack("single")
    with hosts.single("audit_max=512K"):
        all_is_there("single", want)
    with hosts.single("audit_max=512K"):
        all_is_there("single, restarted", want)
        all_can_be_used()
    return {}


def others_are_gone() -> bool:
    return {host["state"] for host in load("m/status.json")["cluster"]["hosts"] if not host["self"]} == {"gone"}


def cluster() -> Outputs:
    want = unpack("cluster")
    etcd_restore()
    # This etcd has other ports, and so another cluster id. With the sample's id the hosts would see a restore.
    with etcd() as options, contextlib.ExitStack() as stack:
        sh("etcdctl --endpoints $CLIENT_URL del lokt/sample/etcd-id")
        stack.enter_context(hosts.host(options, "host=a"))
        until("the other hosts are gone", others_are_gone)
        all_is_there("cluster", want)
        # A grant that its host never confirmed leaves no lease and no cooldown.
        sh("lokt guard unseen1 --every 1m -n -- true; lokt guard unseen2 --every 1m -n -- true")
        with hosts.host(options, "host=new", "n"):
            sh("sync n/files")
            same("a new host", want["contents"], contents("n"))
            status = load("n/status.json")["cluster"]
            same("cluster", want["cluster"], status)
            same("the rules are those of the release, or later", True, status["rules"] >= 3)
            all_can_be_used()
            retries_work()
            if VISITORS:
                only_runs_count()
                slots_are_named()
            # The lease of --grace has outlived its host.
            sh("lokt guard long -n -- true", 2)
            sh("lokt unlock long --force --owner cron --mount n; lokt guard long -n -- true")
    return {}


def imported(what: str) -> Outputs:
    want = unpack("export")
    same("the sample's version", 2, load("export.json")["version"])
    sh("lokt import export.json")
    same(what, want["contents"], contents("m", outcomes=False))
    again = sh_json("lokt export")
    terms_apply(what, want)
    all_can_be_used()
    return {"export": again}


def export() -> Outputs:
    with hosts.single():
        return imported("import")


def export_cluster() -> Outputs:
    with etcd() as options, hosts.host(options, "rw"):
        return imported("import into a cluster")


def comes_back(who: str, point: str, lease_minutes: int) -> None:
    """A bare `lokt mount` finds the folder, the state and the options. The user's unit is hidden, so only the notes can help."""
    sh(f"mv home/.config aside; {who} lokt mount; mv aside home/.config")
    sh(f"{who} lokt renew kept --mount '{point}'")
    lease = sh_json(f"{who} lokt lock new --json")
    same(f"{point}: lease_ttl=", lease_minutes * MINUTE_MS, lease["ttl_ms"])
    same(f"{point}: the tokens continue without a jump", True, 1 < lease["token"] < LOSS_JUMP)
    sh(f"{who} lokt unmount --forget")


def loss_is_noticed() -> None:
    """The sample lacks the state directory of this mount. Its note must still name it, so that a plain mount is refused."""
    sh("lokt mount /mnt/lost", 1)
    sh("lokt mount /mnt/lost -o state=/mnt/lost.state")
    same("a lost state", [{"detail": "state-missing"}], events("token-jump", point="lost")["token-jump"])
    same("its tokens jump", True, load("lost/status.json")["log"]["next_token"] > LOSS_JUMP)
    same("its mark", True, os.path.islink("lost.state/lost"))
    sh("lokt unmount")


def notes() -> Outputs:
    """The machine has rebooted, and has the notes that `lokt mount` made for root and for a user."""
    want = unpack("notes")
    del os.environ["LOKT_MOUNT"]
    same("--options", want["options"], sh("loktfs --options '/mnt/all locks'"))
    sh(f"{NOBODY} lokt mount", 1)
    comes_back("", "/mnt/all locks", 7)
    comes_back(NOBODY, "/mnt/home/my-locks ä", 9)
    same("unmount removes the unit", [], glob.glob("home/.config/**/*.service", recursive=True))
    loss_is_noticed()
    return {}


PARTS: dict[str, Part] = {"single": single, "cluster": cluster, "export": export, "export-cluster": export_cluster,
                          "notes": notes, "names": names, "surface": surface, "surface-cluster": surface_cluster}

if __name__ == "__main__":
    sys.exit(check(PARTS[sys.argv[1]]))
