"""A network namespace for each node. This process's own namespace routes between them, and has no other link."""

import contextlib
import fcntl
import heapq
import itertools
import os
import random
import select
import socket
import struct
import threading
import time
from pathlib import Path
from typing import Iterable, Iterator

from servers import command

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000


class Network:
    def __init__(self, nodes: Iterable[str]) -> None:
        self.addresses = {node: f"10.0.{i}.2" for i, node in enumerate(nodes, 1)}
        self.tables = itertools.count()
        self.lane = SlowLane()
        for setting, value in ("ip_forward", "1"), ("conf/all/rp_filter", "0"), ("conf/slow/rp_filter", "0"):
            Path("/proc/sys/net/ipv4", setting).write_text(value)
        command("mount", "-t", "tmpfs", "none", "/run/netns", "-o", "X-mount.mkdir")
        command("ip", "-batch", "-", text="""link set slow up
            route add default dev slow table 1
            rule add iif slow lookup main priority 1\n""")
        for node, address in self.addresses.items():
            router = address[:-1] + "1"
            command("ip", "-batch", "-", text=f"""netns add {node}
                link add {node} up type veth peer name eth0 netns {node}
                address add {router}/24 dev {node}\n""")
            command("ip", "-netns", node, "-batch", "-", text=f"""link set lo up
                link set eth0 up
                address add {address}/24 dev eth0
                route add default via {router}\n""")

    @staticmethod
    def enter(node: str) -> list[str]:
        """Returns the words that run a command on a node. Unlike `ip netns exec` they keep the mount namespace."""
        return ["nsenter", f"--net=/run/netns/{node}"]

    def others(self, nodes: list[str]) -> list[str]:
        return [node for node in self.addresses if node not in nodes]

    def match(self, sources: list[str], targets: list[str]) -> str:
        sets = (", ".join(self.addresses[node] for node in nodes) for nodes in (sources, targets))
        return "ip saddr {{ {} }} ip daddr {{ {} }}".format(*sets)

    def forward(self, address: str, node: str) -> None:
        """Passes new connections to an address on to a node, as a TCP load balancer does. Older ones keep their node."""
        command("nft", "-f", "-", text=f"""table ip balancer
            flush table ip balancer
            table ip balancer {{ chain prerouting {{
                type nat hook prerouting priority -100; ip daddr {address} dnat to {self.addresses[node]}; }}; }}\n""")

    @contextlib.contextmanager
    def dropping(self, *matches: str) -> Iterator[None]:
        table = f"table ip fault{next(self.tables)}"
        rules = "".join(f"{match} drop; " for match in matches)
        command("nft", f"{table} {{ chain forward {{ type filter hook forward priority 0; {rules}}}; }}")
        yield
        command("nft", f"delete {table}")

    def cut(self, one: list[str], other: list[str]) -> contextlib.AbstractContextManager[None]:
        """Drops all packets between two groups of nodes."""
        return self.dropping(self.match(one, other), self.match(other, one))

    def loss(self, sources: list[str], targets: list[str], percent: int) -> contextlib.AbstractContextManager[None]:
        """Drops some or all packets in one direction."""
        return self.dropping(f"{self.match(sources, targets)} numgen random mod 100 <= {percent - 1}")

    @contextlib.contextmanager
    def throttle(self, node: str, mbit: int) -> Iterator[None]:
        """Limits what a node receives to so many Mbit/s."""
        command("tc", "qdisc", "add", "dev", node, "root", "tbf", "rate", f"{mbit}mbit", "burst", "64k", "latency", "200ms")
        yield
        command("tc", "qdisc", "delete", "dev", node, "root")

    def can_throttle(self) -> bool:
        with contextlib.suppress(RuntimeError, OSError), self.throttle(next(iter(self.addresses)), 10000):
            return True
        return False

    @contextlib.contextmanager
    def delay(self, direction: str, node: str, seconds: float) -> Iterator[None]:
        """Delays each packet "from" or "to" a node by a random time between half of `seconds` and all of it."""
        rule = (direction, self.addresses[node], "lookup", "1", "priority", "2")
        key = direction, socket.inet_aton(self.addresses[node])
        self.lane.delays[key] = seconds
        command("ip", "rule", "add", *rule)
        yield
        command("ip", "rule", "delete", *rule)
        del self.lane.delays[key]


class SlowLane:
    """A TUN device that returns each packet to the router later. Not every kernel has netem."""

    def __init__(self) -> None:
        self.delays: dict[tuple[str, bytes], float] = {}
        self.device = os.open("/dev/net/tun", os.O_RDWR)
        fcntl.ioctl(self.device, TUNSETIFF, struct.pack("16sH22x", b"slow", IFF_TUN | IFF_NO_PI))
        threading.Thread(target=self.run, daemon=True).start()

    def run(self) -> None:
        held: list[tuple[float, bytes]] = []
        while True:
            if select.select([self.device], [], [], max(0, held[0][0] - time.monotonic()) if held else None)[0]:
                packet = os.read(self.device, 1 << 16)
                delay = self.delays.get(("from", packet[12:16]), 0) + self.delays.get(("to", packet[16:20]), 0)
                heapq.heappush(held, (time.monotonic() + random.uniform(delay / 2, delay), packet))
            while held and held[0][0] <= time.monotonic():
                os.write(self.device, heapq.heappop(held)[1])
