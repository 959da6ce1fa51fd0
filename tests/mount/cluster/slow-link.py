"""slow-link.py PORT URL BYTES-A-SECOND: a slow link to etcd. Prints "ready", and then the size of each piece that it passes on.

The link holds back one direction while the file `requests.held` or `replies.held` exists.
"""

import contextlib
import os
import socket
import sys
import threading
import time
from urllib.parse import urlsplit

PIECE = 8192
BURST = 0.1  # seconds of lost time that the link makes up for, so that a slow machine does not lower its rate


def carry(source: socket.socket, sink: socket.socket, held: str) -> None:
    due = 0.0
    with contextlib.suppress(OSError):
        while data := source.recv(PIECE):
            while os.path.exists(held):
                time.sleep(0.02)
            os.write(1, b"%d\n" % len(data))
            now = time.monotonic()
            due = max(due, now - BURST) + len(data) / int(sys.argv[3])
            if due > now:
                time.sleep(due - now)
            sink.sendall(data)
    with contextlib.suppress(OSError):
        sink.shutdown(socket.SHUT_RDWR)


def main() -> None:
    etcd = urlsplit(sys.argv[2])
    server = socket.socket()
    # Otherwise the kernel would acknowledge a whole request at once, which a real link does not.
    server.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2 * PIECE)
    server.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1460)
    server.bind(("127.0.0.1", int(sys.argv[1])))
    server.listen()
    os.write(1, b"ready\n")
    while True:
        ends = server.accept()[0], socket.create_connection((etcd.hostname, etcd.port or 2379))
        for (source, sink), held in (ends, "requests.held"), (ends[::-1], "replies.held"):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            threading.Thread(target=carry, args=(source, sink, held), daemon=True).start()


main()
