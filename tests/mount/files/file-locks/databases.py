"""Four processes insert rows into one SQLite database, while they and the servers are killed.

Each transaction also increments a counter, and stores the new value in its row. So two transactions that overlap show as
a repeated value, and half a transaction as a counter that differs from the number of rows."""
import os
import random
import select
import signal
import sqlite3
import time
from contextlib import closing

from harness import PATIENCE, main, same, shell, story
from hosts import HOSTS, crashes, plan_crash

CLUSTER = len(HOSTS) > 1
ROWS, KILLS, CRASHES = (40, 5, 3) if CLUSTER else (150, 15, 8)  # the least for each journal mode


def connect(path: str, timeout: float) -> sqlite3.Connection:
    return sqlite3.connect(path, timeout=timeout, isolation_level=None)


def insert(database: sqlite3.Connection, pipe: int) -> None:
    """Runs one transaction. It reports "begin" when it has the lock, and the row when that is committed."""
    database.execute("pragma wal_autocheckpoint = 20")
    database.execute("begin immediate")
    os.write(pipe, b"begin\n")
    [(number,)] = database.execute("select n + 1 from counter")
    database.execute("insert into rows values (?, ?, zeroblob(40))", (number, os.getpid()))
    database.execute("update counter set n = ?", (number,))
    database.execute("commit")
    os.write(pipe, b"%d\n" % number)


def write(path: str, pipe: int) -> None:
    """Inserts rows until it is killed. It retries by itself, because SQLite's growing pauses would starve it."""
    database = connect(path, 0)
    while True:
        try:
            insert(database, pipe)
        except sqlite3.OperationalError as error:
            if str(error) != "database is locked":
                raise
            database.rollback()
        time.sleep(random.uniform(0, 0.1 if CLUSTER else 0.01))


class Writer:
    """A writer's process. `rows` gets each row that it acknowledges."""

    def __init__(self, path: str, rows: list[tuple[int, int]]) -> None:
        self.path, self.rows, self.began = path, rows, 0.0
        reading, writing = os.pipe()
        self.pid = os.fork()
        if not self.pid:
            try:
                write(path, writing)
            except Exception as error:
                os.write(writing, f"{error!r} {getattr(error, 'sqlite_errorname', '')}\n".encode())
            os._exit(1)
        os.close(writing)
        self.pipe = open(reading, "rb", buffering=0)

    def fileno(self) -> int:
        return self.pipe.fileno()

    def note(self, line: bytes) -> bool:
        """Returns true if the line is the beginning of a transaction."""
        if line == b"begin\n":
            self.began = time.monotonic()
            return True
        assert line.strip().isdigit(), f"the writer of {self.path} has failed: {line!r}"
        self.rows.append((int(line), self.pid))
        return False

    def kill(self) -> None:
        """Kills it, and reads what it has acknowledged until then."""
        os.kill(self.pid, signal.SIGKILL)
        with self.pipe:
            lines = list(self.pipe)
        for line in lines:
            self.note(line)
        os.waitpid(self.pid, 0)


def storm(writers: list[Writer], rows: list[tuple[int, int]]) -> None:
    """Kills writers within their transactions, and servers, until enough has happened and each writer has added a row."""
    dice = random.Random(int(os.environ.get("LOKT_SEED", 1)))
    end = time.monotonic() + int(os.environ.get("LOKT_SECONDS", 0))
    idle, kills, before, duration = set(range(len(writers))), 0, crashes(), 0.0
    while idle or len(rows) < ROWS or kills < KILLS or time.monotonic() < end or crashes() < before + CRASHES:
        ready = select.select(writers, [], [], 4 * PATIENCE)[0]
        assert ready, "no writer gets the lock"
        writer = dice.choice(ready)
        if not writer.note(writer.pipe.readline()):
            idle.discard(writers.index(writer))
            duration = min(time.monotonic() - writer.began, 0.2)
            if dice.randrange(10) == 0:
                plan_crash(dice, 30)
        elif dice.randrange(6) == 0:
            time.sleep(dice.uniform(0, duration))
            writer.kill()
            writers[writers.index(writer)] = Writer(writer.path, rows)
            kills += 1
    shell("dying x b 0")
    print(f"{len(rows)} rows, {kills} writers killed, {crashes() - before} crashes", flush=True)


def verify(path: str, acknowledged: list[tuple[int, int]]) -> None:
    with closing(connect(path, PATIENCE)) as database:
        same([("ok",)], database.execute("pragma integrity_check").fetchall())
        rows = database.execute("select n, pid from rows order by n").fetchall()
        [(counter,)] = database.execute("select n from counter")
    same([], sorted(set(acknowledged) - set(rows)), "the lost rows")
    same(list(range(1, counter + 1)), [number for number, _ in rows], "the values of the counter")


def create(path: str, mode: str) -> None:
    with closing(connect(path, PATIENCE)) as database:
        same([(mode,)], database.execute(f"pragma journal_mode = {mode}").fetchall())
        database.executescript("create table rows (n, pid, filler); create table counter as select 0 as n")


@story(*["delete"] if CLUSTER else ["delete", "wal"])
def keeps_rows(path: str, mode: str) -> None:
    paths = [f"{HOSTS[i % len(HOSTS)]}/{path}" for i in range(4)]
    create(paths[0], mode)
    rows: list[tuple[int, int]] = []
    writers = [Writer(each, rows) for each in paths]
    try:
        storm(writers, rows)
    finally:
        for writer in writers:
            os.kill(writer.pid, signal.SIGKILL)
    for writer in writers:
        writer.kill()
    for each in set(paths):
        verify(each, rows)


def refuses_wal(path: str) -> None:
    for i, host in enumerate(HOSTS):
        try:
            create(f"{host}/{path}-{i}", "wal")
        except sqlite3.OperationalError as error:
            same("disk I/O error", str(error))
        else:
            raise AssertionError(f"{host} accepts WAL")


if CLUSTER:
    story()(refuses_wal)
main()
