"""Runs a rolling upgrade: the hosts begin on an older daemon, and are upgraded one by one while faults are injected."""

import concurrent.futures
import random
import time
from collections import Counter

from .faults import Fault, deal, strike
from .lab import HOSTS, Host, Lab

GAP = 10  # faults between two upgrades, at most


class Upgrade(Fault):
    def advance(self, host: Host) -> None:
        """Upgrades a host in place, or by a new mount."""
        with self.claimed:
            self.claim(host.name)
            if host.successor and self.random.random() < 0.7:
                host.advance(in_place=True)
            elif host.successor:
                host.unmount()
                host.advance(in_place=False)
                host.revive()
            self.lab.diary.write(f"mended {self.title}")


def roll(lab: Lab, dice: random.Random, kinds: list[str], count: int, done: Counter[str]) -> None:
    """Upgrades all hosts during the first of `count` faults, at most half of them."""
    gap = min(GAP, count // (2 * (len(HOSTS) + 1)))
    faults = list(deal(dice, kinds, gap * (len(HOSTS) + 1)))

    def upgrade(host: Host, turn: int, seed: int) -> int:
        """A host that the cluster refuses does not wait for its turn."""
        while done.total() < min(turn * gap, len(faults)) and host.successor and not host.is_refused():
            time.sleep(0.1)
        Upgrade(lab, "new-version", seed).advance(host)
        return done.total()

    pool = concurrent.futures.ThreadPoolExecutor(len(HOSTS))
    upgrades = [pool.submit(upgrade, host, turn, dice.getrandbits(60)) for turn, host in enumerate(lab.hosts.values(), 1)]
    strike(lab, dice, faults, done)
    print(f"hosts upgraded after {', '.join(str(each.result()) for each in upgrades)} faults", flush=True)
