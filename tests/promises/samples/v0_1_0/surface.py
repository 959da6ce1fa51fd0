"""The commands, flags, files and members that 0.1.0 added to the first release."""
import errno
import fcntl
import os

from ..harness import errno_of, load, mounted, read, same, sh, sh_json, until
from ..mount import events
from ..outputs import Outputs, flags, words

COMMANDS = ("guard lock unlock renew status exists why freeze unfreeze audit top doctor prime demo_mosaic demo_playground "
            "demo_playground_bench")
DURATIONS_MS = {"1.5h": 5_400_000, "2d": 172_800_000, "1w": 604_800_000, "10 minutes": 600_000, "PT10M": 600_000,
                "90S": 90_000}


def commands() -> None:
    sh("lokt version; lokt ls; lokt list; lokt run a -s -w 1 -q -- true; lokt status --json")
    sh("[ $(findmnt -no SOURCE m) = n ]")
    sh("lokt status --hosts", 3)
    sh("lokt renew a", 3)
    sh("lokt lock a 1h --owner o; lokt guard a -n -q -E 7 -- true", 7)
    sh("lokt renew a", 4)
    for text, ms in DURATIONS_MS.items():
        sh(f"lokt renew a '{text}' --owner o")
        same(text, ms, load("m/status/a.json")["holder"]["ttl_ms"])
    sh("lokt freeze f --until tomorrow --reason r; lokt unfreeze f; echo 'default db work' >m/freezes/f")
    sh("lokt audit --since '10m ago' --name f | grep -q freeze")
    same("freeze", {"reason": "db work", "ttl_ms": 900_000}, load("m/freezes/f"))
    sh("cat m/locks/x@nonsense || grep -q nonsense m/why; lokt why | grep -q nonsense")


def files() -> Outputs:
    sh("cd m/run; mkdir d; echo $$ >p.pid; ln p.pid h; ln -s h s; mv h d/; chmod 600 d/h; exec 9>t; rm t; "
       "set -C; ! echo >p.pid")
    sh("truncate -s 5K m/files/big 2>&1 | grep -q 'too large'")
    sh("ln m/run/p.pid m/files/p 2>&1 | grep -q cross-device")
    return {"why stale": sh_json("lokt why run/p.pid --json", 2)}


def file_locks() -> Outputs:
    with open("m/run/x.lock", "w+") as file:
        fcntl.lockf(file, fcntl.LOCK_SH)
        fcntl.lockf(file, fcntl.LOCK_EX)
        sh("flock -n m/run/x.lock true", 1)
        sh("lokt exists run/x.lock; lokt status run%2Fx.lock; lokt top m/run/x.lock; "
           "lokt freeze run/x.lock 1m --reason r")
        status = load("m/status/run%2Fx.lock.json")
        why = sh_json("lokt why run/x.lock --json", 2)
        same("verdict", ["locked", "fcntl"], [why["verdict"], status["holder"]["kind"]])
        sh("lokt unlock run/x.lock --force; lokt unfreeze run/x.lock")
        same("a fenced write", errno.EIO, errno_of(lambda: os.write(file.fileno(), b"x")))
    return {"file status": status, "why locked": why}


def surface() -> Outputs:
    outputs = flags(COMMANDS) | {"mount options": words(r"\w+=", sh("loktfs --help"))}
    with mounted("state=$PWD/state,allow_root,fsname=n,max_files=20/40,max_space=1M/2M,max_file_size=4K"):
        commands()
        outputs |= files() | file_locks()
        sh("touch m/files/{1..20} 2>&1 | grep -c quota")
        until("the late events are logged", lambda: all(events("write unfence forget").values()))
        outputs["audit"] = events("acquire convert unfence freeze create link remove rename change write forget settings")
        outputs["metrics"] = words(r"(?m)^lokt_\w+", read("m/metrics").decode())
    return outputs
