"""A client of the playground in pg/."""
import contextlib
import http.client
import json
import os
from collections.abc import Iterator
from typing import Any

from .harness import same, sh, until

NODES = range(3)


def call(request: str, body: Any = None, code: int | None = 200, node: int = 0, **headers: str) -> Any:
    """Sends "METHOD PATH" and compares the status with `code`, unless that is None. A relative path is below
    /_playground/. Returns the parsed body, or the content type of a stream of events."""
    method, path = request.split()
    port = int(os.environ["PLAYGROUND_PORT"]) + node
    fields = {"Content-Type": "application/json", **{key.replace("_", "-"): text for key, text in headers.items()}}
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=30)) as link:
        link.request(method, path if path.startswith("/") else "/_playground/" + path,
                     None if body is None else json.dumps(body), fields)
        reply = link.getresponse()
        if code is not None:
            same(request, code, reply.status)
        if path.startswith("events/"):
            return reply.getheader("Content-Type")
        return json.loads(reply.read() or "{}")


def is_ready(node: int) -> bool:
    return (call("GET /_raft/health", node=node, code=None).get("health") == "healthy"
            and bool(call("GET security/session", node=node, code=None).get("ready")))


@contextlib.contextmanager
def started() -> Iterator[str]:
    """Starts the playground, waits for all nodes, and yields what `start` printed."""
    try:
        said = sh("lokt demo playground start --dir pg --port $PLAYGROUND_PORT")
        until("all nodes are ready", lambda: all(is_ready(node) for node in NODES))
        yield said
    finally:
        sh("lokt demo playground stop --dir pg")


def stored(node: int) -> dict[str, Any]:
    """Returns all that a node promises to keep. Sessions expire after a day, so they are left out."""
    def ids(query: str) -> list[str]:
        return [item["id"] for item in call("GET /api/items?" + query, node=node)["items"]]

    order = ids("limit=1000")
    return {
        "order": order,
        "search": ids("q=padlock&status=Active"),
        "history": {item: call(f"GET /api/items/{item}/history", node=node)["versions"] for item in order},
        "settings": call("GET security/stats", node=node)["settings"],
        "snapshots": len(call("GET cluster/wal-stats", node=node)["snapshots"]),
    }
