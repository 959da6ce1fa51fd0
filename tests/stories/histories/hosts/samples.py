"""Small histories of a cluster, right and wrong, that test the checker. Run `python3 -m hosts.samples`.

A sample is written as in wrong.py, with `;` between records. Process 21 runs on h2. Three more lines say what the hosts had:
`steady HOST FROM TO`, `file HOST LINE,LINE…`, and `log HOST EVENT…`, where +1 is the grant of token 1 on h1 and -1 its release.
The grant of token N goes to the open 1N:1.
"""

import hashlib
import json
import sys
from typing import Iterator

from check import Violation
from wrong import records

from .files import check_files
from .holds import HoldsCheck
from .logs import Logs
from .records import HostsHistory

TWO = "10 11 hold 11:1 x@ 1; 50 21 hold 21:1 x@ 2; 60 11 read 11:1; "
LOST = "10 11 hold 11:1 x@ 1; 60 11 read 11:1; 61 11 seen 11:1 OK 1 lost; "
QUEUE = ("10 11 open 11:1 x@; 20 20 see x 11; 30 21 hold 21:1 x@ 1; 31 21 close 21:1; 40 11 opened 11:1 OK; 41 11 read 11:1; "
         "42 11 seen 11:1 OK 2 held; ")
PASSED = "10 11 open 11:1 x@; " + "".join(f"{i}000 P hold P:{i} x@ {i}; {i}001 P close P:{i}; " for i in range(1, 13))
WRITES = ("10 11 open 11:1 files/f; 11 11 opened 11:1 OK; 12 11 size 11:1 0; 13 11 write 11:1; "
          "20 21 open 21:1 files/f; 21 21 opened 21:1 OK; 22 21 size 21:1 0; 23 21 write 21:1; 24 21 written 21:1 OK; "
          "30 11 written 11:1 EIO; ")
RESTORE = "1 9 backup; 2 9 backup; 90 9 restore; "
CLOSED = "10 11 hold 11:1 x@shared 1; 11 11 close 11:1; 12 11 closed 11:1; 20 12 hold 12:1 x@shared 2; "
GAVE_UP = ("10 11 open 11:1 x@shared; 20 20 see x 11; 30 12 hold 12:1 x@shared 2; 40 9 signal 11 SIGSTOP; 41 9 signalled 11 SIGSTOP; "
           "50 11 opened 11:1 EINTR; steady h1 5 60; ")
COMMITTED = "6 12 hold 12:1 y@ 1; "
REFUSED = "10 11 open 11:1 x@; 20 11 opened 11:1 EIO; 40 9 refused 30000000 h1; "
INHERITED = CLOSED.replace("11 11 close", "10 11 fork 11:1; 10 13 born 11; 11 11 close") + "30 9 dead 13; "

# What the verdict begins with ("": it is right), and the sample.
SAMPLES = [
    ("", TWO + "61 11 seen 11:1 OK 1 lost"),
    ("a double grant", TWO + "61 11 seen 11:1 OK 1 held"),
    ("a double grant", TWO + "steady h1 5 55"),
    ("", LOST + "steady h1 5 55"),
    ("a hold without a TTL was lost", LOST + "steady h1 5 70"),
    ("", LOST + "59 9 down h1; 65 9 up h1; steady h1 5 70"),
    ("a hold without a TTL was lost", LOST + "30 9 down h1; 40 9 up h1; steady h1 5 70"),
    ("", LOST + "30 9 leap h1; 31 9 leap h1; steady h1 5 70"),
    ("a lost hold came back", LOST + "70 11 read 11:1; 71 11 seen 11:1 OK 1 held"),
    ("", QUEUE + "steady h1 5 25"),
    ("a waiter was overtaken", QUEUE + "steady h1 5 50"),
    ("", GAVE_UP + "log h1 +1 +2 -1"),
    ("a waiter was overtaken", GAVE_UP + "log h1 +2"),
    ("a waiter was overtaken", GAVE_UP.replace("x@shared 2", "x@ 2") + "log h1 +1 -1 +2"),
    ("", PASSED.replace("P", "21")),
    ("", "5 9 break h1; " + PASSED.replace("P", "12") + "12500 9 broken h1"),
    ("a waiter was lost", "5 9 break h1; 500 9 broken h1; " + PASSED.replace("P", "12")),
    ("a waiter was lost", PASSED.replace("P", "12")),
    ("a process still waits", "10 11 open 11:1 x@; 20 9 stuck 11"),
    ("", COMMITTED + "10 11 open 11:1 x@try; 5010 11 opened 11:1 EIO; steady h1 5 6000"),
    ("", COMMITTED + "5010 11 open 11:1 x@try; 5011 11 opened 11:1 EIO; steady h1 5 6000"),
    ("an open gave EIO", COMMITTED + "4010 11 open 11:1 x@try; 4011 11 opened 11:1 EIO; steady h1 5 6000"),
    ("", COMMITTED + "4010 11 open 11:1 x@try; 4011 11 opened 11:1 EIO; steady h1 5 2000"),
    ("", REFUSED + "steady h1 5 15"),
    ("an open gave EIO", REFUSED + "steady h1 5 25"),
    ("an open gave EIO", REFUSED + "50 11 open 11:2 x@; 60 11 opened 11:2 EIO"),
    ("an open gave EIO", "10 11 open 11:1 x@; 5010 11 opened 11:1 EIO"),
    ("", "10 11 open 11:1 x@; 15 9 down h1; 20 11 opened 11:1 ENOTCONN"),
    ("an open gave ENOTCONN", "10 11 open 11:1 x@; 15 9 down h2; 20 11 opened 11:1 ENOTCONN"),
    ("", WRITES + "file h1 21:1 0; file h2 21:1 0"),
    ("the files of h1 and h2 differ", WRITES + "file h1 21:1 0; file h2"),
    ("a file took the write of a lost lock", WRITES + "file h1 21:1 0,11:1 0"),
    ("a file took the write of a lost lock", WRITES + "file h1 11:1 0,21:1 0"),
    ("a double grant", WRITES.replace("13 11 write", "22 11 write").replace("21:1 0", "21:1 7") + "file h1 11:1 0,21:1 0"),
    ("a write gave EIO", WRITES + "steady h1 5 40"),
    ("a write gave EBADF", WRITES.replace("EIO", "EBADF")),
    ("a write is twice", WRITES + "file h1 21:1 0,21:1 0"),
    ("no process wrote this", WRITES + "file h1 21:1 0,21:1 1"),
    ("write 0 succeeded, but is not in the file", WRITES + "file h1"),
    ("", WRITES + RESTORE + "file h1"),
    ("write 0 was refused or undone", WRITES + RESTORE + "file h1 21:1 0"),
    ("", CLOSED + "log h1 +1 -1 +2; log h2 +1 -1 +2"),
    ("the logs differ at the end", CLOSED + "log h1 +1 -1 +2; log h2 +1 -1 +2 -2"),
    ("the logs differ: two lines", CLOSED + "log h1 +1 -1 +2; log h2 +1 +2"),
    ("the logs differ: 1 dead", CLOSED + "log h1 +1 -1 +3; log h1 +1 -1 +2"),
    ("", CLOSED + RESTORE + "log h1 +1 -1 +3; log h1 +1 -1 +2"),
    ("a grant is not in the log", CLOSED + "log h1 +1 -1"),
    ("a grant is not in the log", WRITES + "log h1 +1 -1"),
    ("a release was lost", CLOSED + "log h1 +1 +2 -1"),
    ("", CLOSED + "14 9 down h1; 15 9 up h1; log h1 +1 +2 -1"),
    ("a release was lost", CLOSED + "14 9 down h1; 15 9 up h1; log h1 +1 +2"),
    ("", INHERITED + "log h1 +1 +2 -1"),
]


def chain(events: list[str]) -> Iterator[bytes]:
    prev = "GENESIS"
    for seq, event in enumerate(events, 1):
        body = json.dumps({"seq": seq, "event": "acquire" if int(event) > 0 else "release", "name": "x", "token": abs(int(event)),
                           "pid": 10 + abs(int(event)), "owner": "1", "host": "h1", "host_id": 1, "prev": prev}, separators=(",", ":"))
        prev = hashlib.sha256((prev + body).encode()).hexdigest()
        yield f'{body[:-1]},"h":"{prev}"}}\n'.encode()


def check(sample: str) -> None:
    parts = [part.strip() for part in sample.split(";") if part.strip()]
    lines, seen = records("\n".join(part for part in parts if part[0].isdigit()))
    history = HostsHistory([f"{line} h{line.split()[1][0]}" if " born " in line else line for line in lines])
    files, logs, heads = {}, Logs(), {}
    for begun, ended, queues in seen:
        history.look("h3", begun, ended, "serving", None, [[f"{pid}:1" for pid in queues["x"]]])
    for kind, host, *words in map(str.split, parts):
        if kind == "steady":
            for ms in words:
                history.look(host, int(ms) * 10**6, int(ms) * 10**6, "serving", "0.1", [])
        elif kind == "file":
            files[host] = {"files/f": "".join(f"{line}\n" for line in " ".join(words).split(",") if line)}
        elif kind == "log":
            heads[host] = logs.add(host, chain(words))
    holds = HoldsCheck(history)
    holds.run()
    if files:
        check_files(history, files)
    if heads:
        logs.check(history, heads)
        holds.unanswered(logs)
    holds.writes()


def main() -> bool:
    bad = 0
    for wanted, sample in SAMPLES:
        found = ""
        try:
            check(sample)
        except Violation as violation:
            found = str(violation)
        if not found.startswith(wanted) or bool(found) != bool(wanted):
            print(f"wanted '{wanted}', found '{found}': {sample}")
            bad += 1
    print(f"{len(SAMPLES)} histories, {bad} misjudged")
    return bad > 0


if __name__ == "__main__":
    sys.exit(main())
