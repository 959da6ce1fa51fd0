"""The documented ways to run a job under a lock. Each is a line for sh(1), and belongs to a row of each table in the manual.

A line finds `lokt`, `work` and `submit` on its PATH. $LOKT_MOUNT is the mount, $RUN its folder run/, and $NAME the lock.
$LABEL is a number that grows with each request. A lease under `--grace $GRACE` lasts for $TTL seconds, so a long fault outlasts it.
$WATCH is `--overdue-after` with its value, if `lokt` has that flag.
"""

import dataclasses
import enum

WATCH_MS = 86400_000


class Kind(enum.Enum):
    OPEN = enum.auto()  # a lock in locks/
    LEASE = enum.auto()  # the same, by `lokt lock`; the contender runs `lokt unlock` as a step of its own
    FLOCK = enum.auto()  # flock(2) on a file in run/
    SOFT = enum.auto()  # the existence of a file in run/


@dataclasses.dataclass(frozen=True)
class Recipe:
    name: str
    row: str
    kind: Kind
    line: str
    slots: int = 1  # jobs that may work at once
    flags: tuple[str, ...] = ()  # those of `guard` that have a row of their own in the second table
    also: tuple[str, ...] = ()  # further rows of the first table
    drawn: bool = False  # each lock gets further flags and a script; see draw.py
    leaves: bool = False  # the command ends at once, and leaves the work to a child
    hides: bool = False  # the command drops the work's exit code

    @property
    def has_outcome(self) -> bool:
        """`guard` logs how the work ended."""
        return self.row in (GUARD, CLOSE, GRACE)

    @property
    def is_watched(self) -> bool:
        return "$WATCH" in self.line

    @property
    def must_commit(self) -> bool:
        """The lock is lost unless its host commits a change within each TTL."""
        return self.kind is Kind.SOFT or "--grace $GRACE" in self.line

    @property
    def rows(self) -> tuple[str, ...]:
        return self.row, *self.also

    @property
    def progress_rows(self) -> tuple[str, ...]:
        return tuple(f"{GUARD} {flag}" for flag in self.flags) or (GUARD if self.row == CLOSE else self.row,)


# Neither passes the lock's descriptor on. Python's child is a shell, so the work is a grandchild.
PYTHON = """python3 -IS -c 'import subprocess; subprocess.call("work; exit", shell=True)'"""
NODE = """node -e 'require("child_process").spawnSync("work", {stdio: "inherit"})'"""

# The script waits on a pipe for a child that is no longer its own.
REPARENTED = "bash -c 'exec 98>&1; (work 99>&1 >&98 &) | cat'"

# The child has no descriptor, as under Python, but starts faster.
BARE = "bash -c '{} {{LOKT_FD}}>&-; exit'"

REENTER = "lokt guard $NAME --reenter --"

# The script ends by itself once the inner guard runs its command. Only that guard keeps the hold from then on.
LEFT_BEHIND = f"""bash -c 'exec 8>&1; read -r _ < <(exec {REENTER} sh -c "echo; exec work >&8")'"""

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

# Descriptor 3 keeps the contender waiting for a `lokt lock` that outlives its shell.
LOCK = "lokt lock $NAME 30m --timeout 10m --owner $LABEL 3>&1 >&2"

# Each slot has a referee of its own.
IN_SLOT = """sh -c 'case $LOKT_SLOT in
[01]) REFEREE=$REFEREE.$LOKT_SLOT work ;;
*) echo "overlaps $$ 0 in slot ${LOKT_SLOT:-none}" ;;
esac'"""

# Jobs that take two of five slots get one of two pairs, and never the fifth slot. Each pair has a referee.
IN_PAIR = """sh -c 'case $LOKT_SLOT in
0,1 | 2,3) REFEREE=$REFEREE.$LOKT_SLOT work ;;
*) echo "overlaps $$ 0 in slots ${LOKT_SLOT:-none}" ;;
esac'"""

# The proof creates this file for a request that must not run any more.
IF_LATEST = """sh -c 'if [ -e "$REFEREE.$LABEL" ]; then echo "overlaps $$ 0 although a newer request had come"; else work; fi'"""

GUARD, LEASE, REDIRECT, FLOCK = "lokt guard", "lokt lock, then unlock", "( JOB; exit ) 9>locks/x", "flock run/x"
CLOSE, GRACE, HANDED = "lokt guard --close", "lokt guard --grace", "lokt guard, via docker, ssh or sudo"
INDIRECT, PROPER, FILELOCK = "these two, via Python or Node", "Node's proper-lockfile", "filelock's soft locks"
NO_FORK = "lokt guard -F, LOKT_FD kept"

RECIPES = [
    Recipe("guard", GUARD, Kind.OPEN, "exec lokt guard $NAME $WATCH -- work mortal"),
    Recipe("guard-python", GUARD, Kind.OPEN, f"exec lokt guard $NAME -- {PYTHON}", hides=True),
    Recipe("guard-node", GUARD, Kind.OPEN, f"exec lokt guard $NAME -- {NODE}", hides=True),
    Recipe("guard-reparented", GUARD, Kind.OPEN, f"exec lokt guard $NAME -- {REPARENTED}", hides=True),
    Recipe("guard-background", GUARD, Kind.OPEN, "exec lokt guard $NAME --ttl $TTL -- sh -c 'work &'", flags=("--ttl",), leaves=True),
    Recipe("guard-ttl", GUARD, Kind.OPEN, f"exec lokt guard $NAME --ttl $TTL $WATCH -- {PYTHON}", flags=("--ttl",), hides=True),
    Recipe("guard-kill-after", GUARD, Kind.OPEN, "exec lokt guard $NAME --on-lost term --kill-after $KILL_AFTER -- sh -c 'work; exit'"),
    *(Recipe(f"drawn-{number}", GUARD, Kind.OPEN, "exec lokt guard $NAME -- work", drawn=True) for number in (1, 2, 3)),
    Recipe("guard-reenter-bare", GUARD, Kind.OPEN, f"exec lokt guard $NAME --ttl $TTL -- {BARE.format(f'{REENTER} work')}", flags=("--ttl",)),
    Recipe("guard-inside", GUARD, Kind.OPEN, "exec submit lokt guard $NAME -- work"),
    Recipe("overtime", GUARD, Kind.OPEN, f"exec lokt guard $NAME --max-time 1s --kill-after 500ms -- {BARE.format('work')}"),
    Recipe("slots", GUARD, Kind.OPEN, f"exec lokt guard $NAME --slots 2 --owner $LABEL -- {IN_SLOT}", slots=2, drawn=True),
    Recipe("take", GUARD, Kind.OPEN, f"exec lokt guard $NAME --slots 5 --take 2 --owner $LABEL -- {IN_PAIR}", slots=2, drawn=True),
    Recipe("every", GUARD, Kind.OPEN, "exec lokt guard $NAME --every 1d --owner $LABEL -- work", drawn=True),
    Recipe("latest", GUARD, Kind.OPEN, f"exec lokt guard $NAME --latest --owner $LABEL -- {IF_LATEST}", flags=("--latest",), drawn=True),
    Recipe("freeze", GUARD, Kind.OPEN, "exec lokt guard $NAME --wait --owner $LABEL -- work", drawn=True),
    Recipe("close", CLOSE, Kind.OPEN, "exec lokt guard $NAME --close -- sh -c 'work; exit'"),
    Recipe("close-reenter", CLOSE, Kind.OPEN, f"exec lokt guard $NAME --close --ttl $TTL -- {LEFT_BEHIND}", flags=("--ttl",), leaves=True),
    Recipe("grace", GRACE, Kind.OPEN, "exec lokt guard $NAME --grace 2m $WATCH -- sh -c 'work; exit'"),
    Recipe("grace-child", GRACE, Kind.OPEN, "exec lokt guard $NAME --grace 2m -- sh -c 'work &'", leaves=True),
    Recipe("grace-short", GRACE, Kind.OPEN, f"exec lokt guard $NAME --grace $GRACE -- {BARE.format('work')}", flags=("--grace, past DUR",)),
    Recipe("ending", GUARD, Kind.OPEN, "exec lokt guard $NAME $WATCH -- work"),
    Recipe("ending-grace", GRACE, Kind.OPEN, "exec lokt guard $NAME --grace 2m -- work"),
    Recipe("no-fork", NO_FORK, Kind.OPEN, "exec lokt guard $NAME --no-fork -- sh -c 'work; exit'"),
    Recipe("guard-outside", HANDED, Kind.OPEN, "exec lokt guard $NAME -- submit work"),
    Recipe("lease-reenter", LEASE, Kind.LEASE, f"{LOCK} --reenter && {LOCK} --reenter && work; exit"),
    Recipe("lease-waiter", LEASE, Kind.LEASE, f"{LOCK} && work; exit"),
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
