"""The commands, flags, files and members that 0.3.0 added."""
import errno
import json
import re
import signal
import subprocess

from ..harness import errno_of, etcd, load, open_errno, read, running, same, sh, sh_json, until
from ..mount import events
from ..outputs import Outputs, metrics
from .kept import NOBODY, fill, last_exit


def listed_flags(command: str) -> dict[str, None]:
    """Returns the flags that begin a line of the command's help."""
    beginnings = re.findall(r"(?m)^ +(?:-\w, )?--[\w-]+", sh(f"lokt {command} --help"))
    return dict.fromkeys(" ".join(beginnings).replace(",", "").split())


def usage() -> Outputs:
    for wrong in "--slots 2 --take 3", "--grace 1m --ttl 1m":
        sh(f"lokt guard a {wrong} -- true", 64)
    sh("lokt name a b", 64)
    return {f"{command} --help": listed_flags(command) for command in "guard lock unlock audit stats mount unmount name".split()}


def mounting() -> None:
    """Leaves m/ mounted."""
    sh("lokt unmount", 3)
    sh("loktfs --options -o ttl=1m /mnt", 3)
    sh("lokt mount -o timeout=1h -o host=one,state=/mnt/m.state; lokt mount")
    sh("lokt mount -o ttl=1s", 1)
    sh("lokt guard a -- lokt unmount", 2)
    sh(f"{NOBODY} lokt unmount", 4)


def guards() -> None:
    sh("lokt guard a --take 2 -- true", 64)
    same("LOKT_SLOT", "1,2 0,1\n", sh("lokt guard a --slots 3 -- lokt guard b+a --slots 3 --take 2 -- printenv LOKT_SLOT"))
    sh("lokt guard a --max-time 50ms --kill-after 1s -- sleep 60", 124)
    sh("lokt guard a -o -- printenv LOKT_FD", 1)
    sh("lokt guard a --close -- sh -c 'sleep 9 &'; lokt guard a -w 5 --grace 5s -- true")
    tokens = sh("lokt guard a -- sh -c 'echo $LOKT_TOKEN; lokt guard a --reenter -n -- printenv LOKT_TOKEN'").split()
    same("tokens with --reenter", 1, len(set(tokens)))
    signal.signal(signal.SIGINT, signal.default_int_handler)  # a test in the background may inherit it as ignored
    same("Ctrl-C", -signal.SIGINT,
         subprocess.call(["lokt", "guard", "a", "--", "sh", "-c", "sleep 0.5; kill -INT 0"], start_new_session=True))


def leases() -> None:
    same("lock -q", "", sh("lokt lock s 1h -q -n --shared --owner 1; lokt lock s 1h -q -w 1 --shared --owner 2"))
    sh("lokt unlock s --force --owner 1; rm m/leases/s@owner=2,signal=9")
    sh("lokt unlock s --exit 256", 64)
    sh("lokt audit s | grep signal")
    sh("timeout 1 lokt audit -f s", 124)
    same("take above slots", errno.EINVAL, open_errno("m/locks/x@slots=2,take=3"))
    same("an outcome in an open", errno.EINVAL, open_errno("m/leases/x@exit=1"))


def holds() -> Outputs:
    """Leaves a lease on v."""
    with open("m/locks/t+u@slots=3,take=2", "r+b", 0) as file, running("lokt guard t --slots 3 --take 2 -q -- true"):
        hold = json.loads(file.readline())
        file.write(b"exit 3\n")
        same("a wrong outcome", errno.EINVAL, errno_of(lambda: file.write(b"signal 0\n")))
        until("guard waits for t", lambda: load("m/status/t.json")["waiters"])
        sh("lokt guard t --slots 3 -n -- true", 2)
        sh("lokt freeze t 1h --reason r; lokt unfreeze t; lokt lock v 1h --slots 2")
        mount = load("m/status/@mount.json")
        same("host=", "one", mount["host"])
        return {
            "hold": hold,
            "stats": sh_json("lokt stats --since '1h ago' --json"),
            "timeline": sh_json("lokt stats t --json")["timeline"],
            "mount": mount,
            "audit": events("acquire release deny auto-prune"),
        }


def waiter() -> Outputs:
    with running("lokt guard v --slots 2 --take 2 -q -- true") as guard:
        until("guard waits for v", lambda: load("m/status/v.json")["waiters"])
        outputs = {"locks": load("m/status.json")["locks"], "metrics": metrics()}
        sh(f"echo 0::/system.slice/backup.service >cgroup; mount --bind cgroup /proc/{guard.pid}/cgroup")
        same("runs_in", [{"runs_in": {"kind": "unit", "name": "backup.service"}}], sh_json("lokt why v --json", 2)["waiters"])
    return outputs


def surface() -> Outputs:
    outputs = usage()
    mounting()
    guards()
    leases()
    fill(1)
    outputs |= holds() | waiter()
    same("curly quotes in the log", True, "Don’t".encode() in read("m/audit.jsonl"))
    sh("grep -x 'lokt_jobs_failed_total 10' m/metrics")
    sh("lokt unmount -f")
    return outputs


def grace() -> None:
    sh("lokt guard g --grace 8m --owner o -- sh -c 'cp m/status/g.json .; test -p /dev/fd/$LOKT_FD && exit 7'", 7)
    holder = load("g.json")["holder"]
    same("--grace", {"kind": "lease", "ttl_ms": 600_000}, holder)
    same("its label", True, bool(re.fullmatch("o:grace-[0-9a-f]{10}", holder["owner"])))
    same("the tokens continue those of the single host", True, holder["token"] > 1)
    until("the log has the job's outcome", lambda: last_exit("g") == 7)


def surface_cluster() -> Outputs:
    """An idle single host joins a cluster."""
    sh("lokt mount -o state=/mnt/idle.state; lokt guard a -- true; lokt unmount")
    with etcd() as options:
        sh(f"lokt mount -o {options},session_ttl=8s; test -d idle.state/single-host.*")
        grace()
        outputs = {
            "cluster stats": sh_json("lokt stats g --json")["timeline"],
            "cluster mount": load("m/status/@mount.json")["cluster"],
            "cluster metrics": metrics(),
        }
        sh("lokt unmount")
    return outputs
