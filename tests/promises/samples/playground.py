"""A client of the playground in pg/."""
import contextlib
import http.client
import json
import os
import re
import time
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
    """Returns the items and the settings of a node. Sessions expire after a day, so they are left out."""
    def ids(query: str) -> list[str]:
        return [item["id"] for item in call("GET /api/items?" + query, node=node)["items"]]

    order = ids("limit=1000")
    return {
        "order": order,
        "search": ids("q=padlock&status=Active"),
        "history": {item: call(f"GET /api/items/{item}/history", node=node)["versions"] for item in order},
        "settings": call("GET security/stats", node=node)["settings"],
    }


def deleted_comes_back(item: str) -> None:
    again = call("POST /api/items", {"id": item, "name": "again"}, 201)
    same("a deleted id starts above its old version", True, again["version"] > 2)


def items_create() -> list[str]:
    """Creates 20 items on all nodes, and returns their ids. Item 16 is changed and deleted."""
    ids = [f"{i % 16:x}0000000-0000-4000-8000-{i:012}" for i in range(20)]
    for i, item in enumerate(ids):
        body = {"id": item, "name": f"Größe 鍵 {i}", "description": 'a "padlock"\n' * (i % 2),
                "status": ["Draft", "Active", "Archived"][i % 3], "metadata": {"n": [i, 1.5, None]}}
        call("POST /api/items", body, 201, node=i % 3)
    time.sleep(1)  # a later change then has another time
    call("PUT /api/items/" + ids[16], {"name": "x"})
    call("DELETE /api/items/" + ids[16], code=204)
    return ids


def settings_change(said: str, **settings: int) -> str:
    """Logs in with the password that `start` has printed, and stores settings with a rule. Returns the password."""
    password: str = re.findall(r"admin\W+([0-9a-f]{16})", said)[0]
    token = call("POST security/login", {"role": "admin", "password": password})["token"]
    call("PUT security/settings", {**settings, "rules": [{"action": "deny", "network": "192.0.2.0/24"}]},
         Authorization="Bearer " + token)
    return password


def mosaic_paint() -> None:
    call("POST mosaic/start", {"columns": 6, "rows": 4, "workers": 3, "seed": 7}, None)
    until("the mosaic is verified", lambda: call("GET mosaic")["state"] == "verified")


def wal_shrink() -> None:
    """Makes holes of the space that the stopped members of etcd have allocated ahead."""
    sh("for wal in pg/node?/etcd/member/wal/*.wal; do fallocate -d $wal; done")
