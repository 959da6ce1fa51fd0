"""A cluster with TLS and a password, as in lokt-cluster(7), and otherwise the defaults of etcd and of loktfs."""

import contextlib
import json
import os
import ssl
from pathlib import Path
from typing import Optional

from hosts.etcd import ETCDCTL, MEMBERS, Etcd
from hosts.lab import Host, Lab
from hosts.network import Network
from servers import ETCD, UNREADY, Member, command, until

DEFAULT_TTL = 10  # seconds; the session_ttl that the manual teaches for a quick failover
BALANCER = "10.0.99.1"

# In real life etcd and a daemon do not share their CPUs with the jobs of all hosts.
FAVOURED = ["nice", "-n", "-10"]


class SecureEtcd(Etcd):
    scheme = "https"

    def __init__(self, network: Network, directory: str) -> None:
        super().__init__(network, directory, compacts=False)
        self.ca, self.certificate, self.key, self.password = (
            f"{directory}/{name}" for name in ("ca.pem", "etcd.pem", "etcd.key", "lokt.password"))
        names = ",".join(f"IP:{address}" for address in [BALANCER, *(network.addresses[member] for member in MEMBERS)])
        request = ["openssl", "req", "-newkey", "rsa:2048", "-nodes"]
        command(*request, "-x509", "-subj", "/CN=lokt-ca", "-keyout", f"{directory}/ca.key", "-out", self.ca)
        command("openssl", "x509", "-req", "-CA", self.ca, "-CAkey", f"{directory}/ca.key", "-copy_extensions", "copy",
                "-out", self.certificate,
                text=command(*request, "-subj", "/O=etcd", "-keyout", self.key, "-addext", f"subjectAltName={names}"))
        Path(self.password).touch(0o600)
        Path(self.password).write_text(os.urandom(16).hex())
        self.tls = ssl.create_default_context(cafile=self.ca)
        self.tls.verify_flags &= ~ssl.VERIFY_X509_STRICT  # the manual's CA names no key usage

    def member(self, name: str) -> Member:
        member = super().member(name)
        member.tls = self.tls
        return member

    def start(self, *members: str) -> None:
        for member in members:
            self.processes[member] = self.member(member).start(
                [*FAVOURED, *self.network.enter(member), ETCD], "--logger=zap", "--pre-vote", "--snapshot-count=1000",
                f"--cert-file={self.certificate}", f"--key-file={self.key}", f"--peer-cert-file={self.certificate}",
                f"--peer-key-file={self.key}", f"--peer-trusted-ca-file={self.ca}", "--peer-client-cert-auth")

    def is_healthy(self, member: str, timeout: float = 3) -> bool:
        """Returns true if the member has a leader that reaches a majority. That needs no password."""
        with contextlib.suppress(*UNREADY):
            return bool(json.loads(self.member(member).ask("/health", timeout=timeout))["health"] == "true")
        return False

    def await_members(self) -> None:
        for member in MEMBERS:
            until(f"etcd's member {member} is healthy", lambda: self.is_healthy(member), pause=0.1)

    def add_users(self) -> None:
        etcdctl = [ETCDCTL, "--endpoints", self.url(MEMBERS[0]), "--cacert", self.ca, "--command-timeout=30s"]
        command(*etcdctl, "user", "add", "root", "--interactive=false", text=os.urandom(16).hex())
        command(*etcdctl, "user", "add", "lokt", "--interactive=false", text=Path(self.password).read_text())
        command(*etcdctl, "user", "grant-role", "lokt", "root")
        command(*etcdctl, "auth", "enable")


class Cluster(Lab):
    """The last host knows only the address of a load balancer. The others are given each member."""

    etcd: SecureEtcd

    def __init__(self, directory: str, build: str, ttl: int, hosts: int, states: str, old: Optional[str]) -> None:
        """The hosts get their state directories in `states`."""
        self.states, self.balanced, self.backend = states, f"h{hosts}", MEMBERS[0]
        super().__init__(directory, build, f"{build}/loktfs", ttl, [f"h{i + 1}" for i in range(hosts)], old=old)

    def start_etcd(self, compacts: bool) -> Etcd:
        etcd = SecureEtcd(self.network, self.directory)
        etcd.start(*MEMBERS)
        etcd.await_members()
        etcd.add_users()
        self.network.forward(BALANCER, self.backend)
        return etcd

    def options(self, host: str, members: list[str]) -> str:
        addresses = [BALANCER] if host == self.balanced else [self.network.addresses[member] for member in members]
        return f"allow_other,cluster=lab,etcd={','.join(addresses)},ca={self.etcd.ca},user=lokt,password_file={self.etcd.password}" + \
            f",session_ttl={self.ttl}s"

    def start_host(self, host: Host) -> None:
        host.state, host.command = f"{self.states}/{host.name}", [*FAVOURED, *host.command]
        host.start()

    def avoid(self, member: str) -> None:
        """Acts as the balancer's health check. New connections go to another member, and old ones stay."""
        if member == self.backend:
            self.backend = MEMBERS[MEMBERS.index(member) - 1]
            self.network.forward(BALANCER, self.backend)
