"""The documented ways to run a job under a lock. Each is a line for sh(1), and belongs to a row of the manual's table.

A line finds `lokt` and `work` on its PATH. $LOKT_MOUNT is the mount, $RUN its folder run/, and $NAME the lock.
"""

import dataclasses
import enum


class Kind(enum.Enum):
    OPEN = enum.auto()  # a lock in locks/
    FLOCK = enum.auto()  # flock(2) on a file in run/
    SOFT = enum.auto()  # the existence of a file in run/


@dataclasses.dataclass(frozen=True)
class Recipe:
    name: str
    row: str
    kind: Kind
    line: str


# Neither passes the lock's descriptor on. Python's child is a shell, so the work is a grandchild.
PYTHON = """python3 -IS -c 'import subprocess; subprocess.call("work; exit", shell=True)'"""
NODE = """node -e 'require("child_process").spawnSync("work", {stdio: "inherit"})'"""

# The script waits on a pipe for a child that is no longer its own.
REPARENTED = "bash -c 'exec 98>&1; (work 99>&1 >&98 &) | cat'"

# One process runs job after job. It retries quickly at first, so that it often looks at a lock that is just being removed.
PROPER_LOCKFILE = """node -e '
const {RUN, NAME, TTL} = process.env, lockfile = require("proper-lockfile"), {spawn} = require("child_process");
const retries = {retries: 30, forever: true, minTimeout: 1, factor: 1.2, maxTimeout: 200};
(async () => {
    for (;;) {
        const release = await lockfile.lock(`${RUN}/${NAME}`, {realpath: false, stale: TTL * 1000, update: 1000, retries});
        await new Promise(done => spawn("work", {stdio: "inherit"}).on("exit", done));
        await release();
        await new Promise(done => setTimeout(done, Math.random() * 40));
    }
})()'"""

GUARD, REDIRECT, FLOCK = "lokt guard", "9>locks/x", "flock run/x"
INDIRECT, PROPER, FILELOCK = "these two, via Python or Node", "Node's proper-lockfile", "filelock's soft locks"

RECIPES = [
    Recipe("guard", GUARD, Kind.OPEN, "exec lokt guard $NAME -- work mortal"),
    Recipe("guard-shell", GUARD, Kind.OPEN, "exec lokt guard $NAME -- sh -c 'work; exit'"),
    Recipe("guard-python", GUARD, Kind.OPEN, f"exec lokt guard $NAME -- {PYTHON}"),
    Recipe("guard-node", GUARD, Kind.OPEN, f"exec lokt guard $NAME -- {NODE}"),
    Recipe("guard-reparented", GUARD, Kind.OPEN, f"exec lokt guard $NAME -- {REPARENTED}"),
    Recipe("guard-background", GUARD, Kind.OPEN, "exec lokt guard $NAME --ttl $TTL -- sh -c 'work &'"),
    Recipe("guard-ttl", GUARD, Kind.OPEN, f"exec lokt guard $NAME --ttl $TTL -- {PYTHON}"),
    Recipe("guard-kill-after", GUARD, Kind.OPEN, "exec lokt guard $NAME --on-lost term --kill-after $GRACE -- sh -c 'work; exit'"),
    Recipe("subshell", REDIRECT, Kind.OPEN, '( work; exit ) 9>"$LOKT_MOUNT/locks/$NAME"'),
    Recipe("exec", REDIRECT, Kind.OPEN, """exec bash -c 'exec 9>"$LOKT_MOUNT/locks/$NAME" || exit; work; exit'"""),
    Recipe("flock", FLOCK, Kind.FLOCK, 'exec flock "$RUN/$NAME" work'),
    Recipe("flock-9", FLOCK, Kind.FLOCK, """exec bash -c 'exec 9>"$RUN/$NAME" && flock 9 || exit; work; exit'"""),
    Recipe("flock-python", INDIRECT, Kind.FLOCK, f'exec flock "$RUN/$NAME" {PYTHON}'),
    Recipe("subshell-node", INDIRECT, Kind.OPEN, f'( {NODE}; exit ) 9>"$LOKT_MOUNT/locks/$NAME"'),
    Recipe("proper-lockfile", PROPER, Kind.SOFT, f"exec {PROPER_LOCKFILE}"),
    Recipe("soft-lock", FILELOCK, Kind.SOFT, 'exec python3 -B "$JOBS/soft.py" lock'),
    Recipe("soft-read-write", FILELOCK, Kind.SOFT, 'exec python3 -B "$JOBS/soft.py" read-write'),
]
