"""A job server that stands in for a container engine, sshd or a service. Its commands are no descendants of their client."""

import contextlib
import socket
import subprocess
import threading
from pathlib import Path


class Service(threading.Thread):
    """Serves one client, `submit`: reads a line for sh(1), runs it, and replies with the exit code.

    The command continues if the client is killed. It writes to `output`, as the processes of the wrapper do.
    """

    def __init__(self, output: socket.socket, log: Path, environment: dict[str, str]) -> None:
        super().__init__(daemon=True)
        self.output, self.log, self.environment = output.dup(), log, environment
        self.connection, self.client = socket.socketpair()

    def run(self) -> None:
        with self.output, self.connection, self.connection.makefile() as lines, open(self.log, "ab") as log:
            if line := lines.readline():
                code = subprocess.call(["/bin/sh", "-c", line], stdin=subprocess.DEVNULL, stdout=self.output.fileno(), stderr=log,
                                       start_new_session=True, env=self.environment)
                with contextlib.suppress(OSError):
                    self.connection.send(b"%d\n" % (code if code >= 0 else 128 - code))
