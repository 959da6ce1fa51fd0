"""Sends the requests of the test api-security.sh: security.py TEST-DIRECTORY FIRST-PORT SCENE..."""
import hashlib
import http.client
import json
import os
import re
import sys
import time
from collections import namedtuple
from contextlib import ExitStack, closing
from pathlib import Path

TOP, PORT = Path(sys.argv[1]), int(sys.argv[2])
DIR = TOP / "playground"
KEY = {"X-Playground-Key": (DIR / "key").read_text()}
PASSWORDS = dict(re.findall(r"^  (\w+) +(\w+)$", (TOP / "passwords").read_text(), re.M))
ROLES = ["none", "viewer", "operator", "admin"]
Reply = namedtuple("Reply", "status guard json cookie")


def connect(node=0, source=1, target=1):
    """Both ends are 127.0.0.x."""
    link = http.client.HTTPConnection(f"127.0.0.{target}", PORT + node, 30, (f"127.0.0.{source}", 0))
    link.connect()
    return link


def call(line, body=None, who=None, **where):
    method, path = line.split()
    with closing(connect(**where)) as link:
        link.request(method, path if path[0] == "/" else f"/_playground/security/{path}", body and json.dumps(body), who or {})
        reply = link.getresponse()
        return Reply(reply.status, reply.getheader("X-Refused-By"), json.loads(reply.read() or "{}"), reply.getheader("Set-Cookie"))


def same(wanted, got):
    assert got == wanted, f"wanted {wanted}, got {got}"


def becomes(wanted, look, pause=0.02):
    end = time.monotonic() + 30
    while (got := look()) != wanted and time.monotonic() < end:
        time.sleep(pause)
    same(wanted, got)


def login(role, **where):
    return call("POST login", {"role": role, "password": PASSWORDS[role]}, **where)


def bearer(role):
    return {} if role == "none" else {"Authorization": "Bearer " + (TOP / role).read_text()}


def change(**settings):
    return call("PUT settings", settings, bearer("admin")).status


def rule(action, network):
    return {"action": action, "network": network}


def stats():
    return call("GET stats", who=KEY, node=1).json


def stream(who, **where):
    link = connect(**where)
    link.request("GET", "/_playground/events/replication", headers=who | {"Connection": "close"})
    reply = link.getresponse()
    same(200, reply.status)
    return reply


def logins():
    same("operator", call("GET session").json["role"])
    same(401, call("GET stats", source=3).status)
    for wrong in {"Authorization": "Bearer 1-2"}, {"Authorization": "x"}, {"X-Playground-Key": ""}, {"X-Playground-Key": "0" * 64}:
        same(401, call("GET stats", who=wrong).status)
    for body, status in ({}, 400), ({"role": "admin"}, 400), ({"role": "admin", "password": PASSWORDS["viewer"]}, 401):
        same(status, call("POST login", body).status)
    for role in ROLES[1:]:
        token = login(role).json["token"]
        (TOP / role).write_text(token)
        same(role, call("GET session", who=bearer(role), node=2).json["role"])
        [stored] = DIR.glob(f"node0/mount/files/sessions/{hashlib.sha256(token.encode()).hexdigest()}.{role}.*")
        same("", stored.read_text())
        assert f"{role}:$y$" in (DIR / "security/passwords").read_text()
    for name in "key", "security/passwords":
        same(0o600, (DIR / name).stat().st_mode & 0o777)
    for token, hours in ("old", 25), ("young", 23):
        stored.with_name(f"{hashlib.sha256(token.encode()).hexdigest()}.admin.{int(time.time() - hours * 3600)}000").touch()
    os.utime(DIR / "security/passwords", (1, 1))
    becomes(200, lambda: call("GET stats", who={"Authorization": "Bearer young"}).status)
    same(401, call("GET stats", who={"Authorization": "Bearer old"}).status)
    becomes(429, lambda: call("POST login", {"role": "admin", "password": "x" * 600}, source=4).status, 0)
    becomes(200, lambda: login("viewer", source=4).status)


def roles():
    """Each role tries each route. Invalid ids and bodies make most actions harmless."""
    special = {"session": "none", "login": "none", "logout": "none", "settings": "admin", "add-rule": "admin", "remove-rule": "admin"}
    routes = call("GET permissions").json["routes"]
    assert len(routes) > 30
    for route in routes:
        name = route["path"].split("/")[-1]
        needed = special.get(name, "viewer" if route["method"] == "GET" else "operator")
        for rank, role in enumerate(ROLES):
            guard = None if rank >= ROLES.index(needed) else "role" if rank else "login"
            if guard or name not in ("logout", "force-election", "test-circuit", "test-rate-limit", "test-connections"):
                reply = call(f"{route['method']} {route['path']}", {"columns": 0, "concurrency": -1}, bearer(role), source=10 + rank)
                same((route, role, guard), (route, role, reply.guard))


def firewall():
    same(1, call("POST test-firewall").json["denied"])
    same(400, call("POST test-firewall", {"address": "127.0.0"}).status)
    watcher = stream(bearer("viewer"), source=20)
    same(200, change(rules=[rule("allow", "127.0.0.21"), rule("deny", "127.0.0.20/30")]))
    for node in range(3):
        same([200, 403, 200, 403, 403, 200], [call("GET session", node=node, source=x).status for x in range(19, 25)])
    same("firewall", call("GET /", source=20).guard)
    becomes(b"", watcher.read1)
    same(1, call("POST test-firewall", {"address": "127.0.0.21"}).json["allowed"])
    same(1, stats()["blocked_ips"].count("127.0.0.20"))
    for wrong in [rule("deny", "127.0.0.9/33")], [rule("drop", "127.0.0.9")], [7], {}, [rule("deny", "127.0.0.9")] * 65:
        same(400, change(rules=wrong))
    everyone = [rule("deny", "0.0.0.0/0")]
    same(409, change(rules=everyone))
    same(200, call("PUT settings?force=1", {"rules": everyone}, bearer("admin")).status)
    same("firewall", call("GET session").guard)
    same(200, call("PUT settings", {"rules": [rule("deny", "127.0.0.99")]}, KEY).status)
    same(200, call("GET session", source=20).status)


def burst(source: int) -> bool:
    """Sends 200 requests in one write, so their rate does not depend on this client. True if the limit refuses one."""
    request = f"GET /_playground/security/session HTTP/1.1\r\nHost: 127.0.0.1:{PORT}\r\n".encode()
    with closing(connect(source=source)) as link, link.sock.makefile("rb") as replies:
        link.sock.sendall((request + b"\r\n") * 199 + request + b"Connection: close\r\n\r\n")
        status = b""
        for line in replies:
            status = (re.findall(rb"HTTP/1.1 (\d+)", line) or [status])[0]
            if line == b"X-Refused-By: rate\r\n":
                return status == b"429"
    return False


def rate():
    same([400] * 4, [change(rate=1), change(rate=50.5), change(rate="50"), change(speed=50)])
    same(200, change(rate=30, local_rate=30))
    for source in 30, 1:
        becomes(True, lambda: burst(source), 0)
        same({200}, {call("GET session", who=KEY, source=source).status for _ in range(10)})
        same(200, call("GET session", source=31).status)
        becomes(200, lambda: call("GET session", source=source).status)
    same(200, call("PUT settings", {"local_rate": 5000}, KEY).status)
    before, trial, after = stats(), call("POST test-rate-limit", node=1).json, stats()
    answered = trial["allowed"] + trial["limited"]
    assert 0 < answered >= trial["sent"] - 1, trial  # the last one may have timed out
    assert min(60, answered) <= trial["allowed"] <= 61 + 30 * trial["took_ms"] / 1000, trial
    same(trial["limited"], after["blocked_by"]["rate"] - before["blocked_by"]["rate"])
    assert after["allowed"] - before["allowed"] >= trial["allowed"]


def connections():
    same(200, change(connections=16))
    trial = call("POST test-connections").json
    same((16, 10), (trial["allowed"], trial["limited"]))
    idle = [connect(source=40) for _ in range(16)]
    same((429, "connections"), call("GET session", source=40)[:2])
    same(200, call("GET session", who=KEY, source=40).status)
    idle += [connect(source=40) for _ in range(17)]
    same(b"", idle[-1].sock.recv(1))
    same(200, call("GET session", source=41).status)
    for link in idle:
        link.close()
    becomes(True, lambda: stats()["nodes"][0]["connections"] < 16)
    same(200, call("GET session", source=40).status)


def circuit():
    def state():
        return stats()["nodes"][2]["circuit"]

    def hang() -> str:
        """Starts a hang of a few seconds, or makes it last longer. Returns the circuit's state."""
        same(202, call("POST test-circuit", node=2).status)
        return str(state())

    def recovery() -> str:
        """The circuit is half-open only for a moment. If that has passed, it opens again."""
        if state() == "closed":
            becomes("open", hang)
        return str(state())

    def one_at_a_time() -> bool:
        """Sends writes at once. Only a write that still waits for its commit can make the circuit refuse another."""
        becomes("half-open", recovery)
        with ExitStack() as stack:
            links = [stack.enter_context(closing(connect(node=2))) for _ in range(8)]
            for link in links:
                link.request("POST", "/api/items", b'{"name":"trial"}')
            replies = [link.getresponse() for link in links]
            passed = any(not reply.getheader("X-Refused-By") for reply in replies)
            refused = any(b"is recovering" in reply.read() for reply in replies)
        return passed and refused

    for path in "/api/items", "/_playground/locks":
        becomes((503, "circuit"), lambda: hang() == "open" and call(f"GET {path}", node=2)[:2])
    same(200, call("GET /_playground/cluster/status", who=bearer("viewer"), node=2).status)
    same(200, call("GET /_playground/locks").status)
    becomes(True, one_at_a_time)
    becomes("closed", state)
    becomes(201, lambda: call("POST /api/items", {"name": "recovered"}, node=2).status)


def logout():
    cookie = login("admin").cookie
    assert "HttpOnly; SameSite=Strict" in cookie
    watcher = stream({"Cookie": cookie.split(";")[0]}, source=3)
    same(200, call("POST logout", who={"Cookie": cookie.split(";")[0]}).status)
    becomes(b"", watcher.read1)
    same(200, call("POST logout", who=bearer("operator")).status)
    becomes(401, lambda: call("GET stats", who=bearer("operator"), node=1).status)


def restarted():
    for node, target in (0, 1), (1, 2):
        becomes(401, lambda: call("GET stats", node=node, target=target).status)
        same(["none", "viewer", "none", "admin"], [call("GET session", who=bearer(role), node=node, target=target).json["role"] for role in ROLES])
    same("firewall", call("GET session", source=99, target=2).guard)
    item = call("GET /api/items", who=KEY).json["items"][0]["id"]
    becomes(1, lambda: call(f"GET /api/items/{item}/replication", who=bearer("viewer")).json["nodes"][1]["version"])


def damaged():
    file = DIR / "security/settings.json"
    file.unlink()
    file.write_text("{")
    same([200, 403], [call("GET session", source=x).status for x in (1, 3)])
    file.unlink()
    same(200, call("GET session", source=99).status)


def renewed():
    becomes(401, lambda: call("GET stats", who=bearer("admin")).status)
    (TOP / "admin").write_text(login("admin").json["token"])
    same(200, change(rate=100))


for scene in sys.argv[3:]:
    globals()[scene]()
    print("ok", scene, flush=True)
