"""Three hosts paint the mosaic. One is cut off until its session has ended, and etcd's leader is killed meanwhile."""

import json
import subprocess
from collections import Counter
from pathlib import Path

from servers import PATIENCE, command, until

from .etcd import MEMBERS
from .lab import HOSTS, Lab


def paint(lab: Lab) -> None:
    mosaic, painters = Path(lab.directory, "mosaic"), HOSTS[:3]
    demo, victim = [f"{lab.build}/lokt", "demo", "mosaic"], painters[-1]

    def tiles() -> Counter[str]:
        lines = (mosaic / "mosaic.ledger.jsonl").read_text().split("\n")[:-1]
        return Counter(json.loads(line).get("host") for line in lines)

    def paints(hosts: list[str], when: str) -> None:
        before = tiles()
        until(f"{hosts} paint {when}", lambda: set(hosts) <= set(tiles() - before), pause=0.02)
        print(f"{when}: " + ", ".join(f"{host} has {tiles()[host]} tiles" for host in painters), flush=True)

    def is_gone() -> bool:
        return any(host["name"] == victim and host["state"] == "gone" for host in lab.hosts["h1"].status()["cluster"]["hosts"])

    with open(f"{mosaic}.log", "wb") as log:
        run = subprocess.Popen([*demo, *(f"--mount={lab.hosts[host].path}" for host in painters), f"--dir={mosaic}",
                                "--grid=32x18", "--workers=24", "--tile-delay=20ms", "--timeout=1m", "--ttl=1m"],
                               stdin=subprocess.DEVNULL, stdout=log, stderr=log)
    until("the mosaic begins", tiles)
    paints(painters, "at first")
    with lab.network.cut([victim], MEMBERS):
        lab.etcd.kill(lab.etcd.settle())
        until(f"the session of {victim} ends", is_gone)
        paints(painters[:-1], f"without {victim} and etcd's leader")
    paints(painters, f"with {victim} back")
    if run.wait(2 * PATIENCE) != 0:
        raise RuntimeError("the mosaic has failed; see mosaic.log")
    print(command(*demo, f"--verify={mosaic}").strip())
