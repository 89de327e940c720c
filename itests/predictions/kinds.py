"""The kinds of services, each with its configuration and its client.

Each row has a service of its own, with its own port, files, user and network. A fault therefore concerns only its row.
"""

import re
import socket
import subprocess
from collections.abc import Callable, Sequence

from cluster import (
    ADDRESSES,
    CAROUSEL,
    EDGE,
    HOST_NUMBERS,
    NODE_IDS,
    NODES,
    OWNER,
    SERVER,
    SPARES,
    Cluster,
    in_parallel,
    mac_address,
    node_section,
    section,
)

CLIENT_TIMEOUT_SECONDS = 2


def request(address: str, port: int, message: bytes = b"") -> str:
    """Returns the first line of the response, or an empty string if there is none."""
    try:
        with socket.create_connection((address, port), CLIENT_TIMEOUT_SECONDS) as connection:
            connection.sendall(message)
            with connection.makefile() as response:
                return response.readline().strip()
    except OSError:
        return ""


def nodes_that(respond: Callable[[str], bool]) -> set[str]:
    return {node for node, responds in zip(NODES, in_parallel(respond, NODES), strict=True) if responds}


class Service:
    def __init__(self, cluster: Cluster, name: str, number: int) -> None:
        self.cluster = cluster
        self.name = name
        self.port = 7000 + number
        # The port of a further server that the row's fault needs.
        self.other_port = 8000 + number
        self.directory = f"/srv/{name}"
        self.user = f"service{number}"
        self.interface = f"lan{number}"
        self.network = f"10.79.{number}"
        self.address = f"{self.network}.100"
        # The lines of the sections of corosync.conf, which install() fills.
        self.sections: dict[str, list[str]] = {"sam": [], "maglev": [], "satellites": []}

    def install(self) -> None:
        """Prepares the hosts and the configuration, before the nodes start."""
        raise NotImplementedError

    def move_to_owner(self) -> None:
        """Moves the service to the node that will stop, unless its configuration does that."""

    def servers(self) -> set[str]:
        """Acts as a client, and returns the nodes that have served it."""
        return nodes_that(lambda node: request(ADDRESSES[node], self.port) == node)

    def is_named_in(self, text: str) -> bool:
        return re.search(rf"(?<![\w-]){self.name}(?![\w-])", text) is not None

    def has_part_named_in(self, text: str) -> bool:
        """Also recognises the service's addresses, and a further service that only exists for the row's fault."""
        return self.name in text or f"{self.network}." in text

    def add_application(self, *keys: str, name: str = "") -> None:
        self.sections["sam"].append(section("application", f"name: {name or self.name}", *keys))

    def add_keys(self, prefix: str, *keys: str) -> None:
        self.sections["maglev"] += [f"{prefix}.{key}" for key in keys]

    def install_program(self) -> None:
        """Installs the server, and a health check with an interpreter of its own."""
        self.cluster.run_on(
            NODES,
            f"""
            mkdir -p {self.directory}/work
            cd {self.directory}
            cp {SERVER} server
            ln -s /bin/bash interpreter
            printf '#!%s\\n: < /dev/tcp/127.0.0.1/{self.port}\\n' "$PWD/interpreter" > health
            chmod 755 health
            useradd --system {self.user}
            """,
        )

    def add_command(self, *keys: str) -> None:
        self.install_program()
        self.add_application(
            f"command: {self.directory}/server {self.port}",
            f"user: {self.user}",
            f"working_dir: {self.directory}/work",
            f"health: command {self.directory}/health",
            "interval: 10000",
            *keys,
        )

    def add_address(self, *keys: str) -> None:
        self.cluster.add_network(self.interface, self.network)
        self.add_keys(f"floating.{self.name}", f"addr: {self.address}", f"interface: {self.interface}", *keys)

    def add_check(self, name: str, port: int) -> None:
        """Starts a server on the further host, and defines a check of its port."""
        self.cluster.hosts.run(EDGE, f"systemd-run --quiet {SERVER} {port}")
        self.add_keys(f"check.{name}", f"port: {port}", "interval_ms: 1000", "rise: 1")

    def require_remote_check(self, name: str) -> None:
        self.add_check(name, self.other_port)
        self.add_keys(f"floating.{name}", f"check: {name}", f"check_addr: {ADDRESSES[EDGE]}")


class Application(Service):
    """An ordinary application, which runs on each node. The client tries all nodes."""

    def install(self) -> None:
        self.add_command()


class QuorateApplication(Service):
    """An application that runs on each quorate node, so its client sees whether the remaining votes suffice."""

    def install(self) -> None:
        self.add_command("quorum: yes")


class Singleton(Service):
    """A singleton with a command. The client tries all nodes."""

    def install(self) -> None:
        self.add_command("singleton: yes")

    def move_to_owner(self) -> None:
        self.cluster.tasks.until(f"{self.name} is served", self.servers, 0.5)
        # Only a spare that has run the singleton counts. The move to an excluded spare is rejected.
        for spare in SPARES:
            self.cluster.hosts.attempt(OWNER, f"{CAROUSEL} cluster move {self.name} {spare}")
        self.cluster.hosts.run(OWNER, f"{CAROUSEL} cluster move {self.name} {OWNER}")


class OwnUnit(Singleton):
    """A singleton with a small unit that has a working directory."""

    def install(self) -> None:
        self.install_program()
        unit = f"[Service]\nExecStart={self.directory}/server {self.port}\nWorkingDirectory={self.directory}/work\n"
        for node in NODES:
            self.cluster.hosts.write(node, f"/etc/systemd/system/{self.name}.service", unit)
        self.cluster.run_on(NODES, "systemctl daemon-reload")
        self.add_application(f"unit: {self.name}.service", "singleton: yes", f"health: command {self.directory}/health")


class Redis(Singleton):
    """A singleton with Debian's unchanged redis-server.service. The client writes a key."""

    def install(self) -> None:
        settings = (
            f"bind 0.0.0.0\nport {self.port}\nprotected-mode no\ndir /var/lib/redis\ndbfilename {self.name}.rdb\n"
        )
        for node in NODES:
            self.cluster.hosts.write(node, "/etc/redis/redis.conf", settings)
        health = f"health: command /usr/bin/redis-cli -p {self.port} ping"
        self.add_application("unit: redis-server.service", "singleton: yes", health, "interval: 10000")

    def servers(self) -> set[str]:
        return nodes_that(lambda node: request(ADDRESSES[node], self.port, b"SET client here\r\n") == "+OK")


class Addressed(Service):
    """A service whose client knows only the floating address."""

    def servers(self) -> set[str]:
        return {request(self.address, self.port)} - {""}


class SingletonWithAddress(Addressed, Singleton):
    def install(self) -> None:
        super().install()
        self.add_address(f"application: {self.name}")


class FloatingAddress(Addressed):
    """An address in front of a server that systemd runs on each node."""

    def install(self) -> None:
        self.cluster.run_on(NODES, f"systemd-run --quiet {SERVER} {self.port}")
        self.add_address("preempt: yes", "priority.1: 200")


class VirtualAddress(Addressed):
    """A balanced address with direct routing to the further host. The client's ARP cache names the balancer."""

    def install(self) -> None:
        self.add_address("preempt: yes", "priority.1: 200")
        self.cluster.hosts.run(
            EDGE,
            "sysctl -w net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2;"
            f" ip address add {self.address}/32 dev lo",
        )
        self.add_check(self.name, self.port)
        self.add_keys(f"vip.{self.name}", f"addr: {self.address}", f"port: {self.port}")
        self.add_keys(f"pool.{self.name}", f"backends: {self.network}.{HOST_NUMBERS[EDGE]}", "encap: direct")

    def servers(self) -> set[str]:
        if request(self.address, self.port) != EDGE:
            return set()
        neighbour = subprocess.check_output(["ip", "neighbour", "show", self.address], text=True)
        return {node for node in NODES if mac_address(node) in neighbour}


class Satellite(Service):
    """A satellite with a join secret. Its client reads a key that only a parent can provide."""

    NODE_ID = 1001
    SECRET = "/etc/corosync/join-secret"

    def install(self) -> None:
        secret = f"secretfile: {self.SECRET}"
        self.cluster.write_secret(ADDRESSES, self.SECRET)
        self.sections["satellites"] += [secret, section(EDGE, f"nodeid: {self.NODE_ID}", f"address: {ADDRESSES[EDGE]}")]
        nodelist = section("nodelist", node_section(EDGE, self.NODE_ID))
        self.cluster.configure(EDGE, nodelist, section("satellites", secret))
        self.cluster.hosts.run(EDGE, "systemctl start --no-block corosync")

    def move_to_owner(self) -> None:
        self.cluster.tasks.until("the satellite has a parent", self.servers, 0.5)
        move = f"satellites move {self.NODE_ID} {NODE_IDS[OWNER]}"
        self.cluster.tasks.until(
            f"the satellite is pinned to {OWNER}", lambda: self.cluster.carousel(OWNER, move).status == 0, 0.5
        )

    def servers(self) -> set[str]:
        read = f"timeout {CLIENT_TIMEOUT_SECONDS} corosync-cmapctl -g nodelist.node.2.name runtime.satellite.parent"
        lines = self.cluster.hosts.attempt(EDGE, read).output.splitlines()
        if f"nodelist.node.2.name (str) = {NODES[2]}" not in lines:
            return set()
        return {node for node, number in NODE_IDS.items() if f"runtime.satellite.parent (u32) = {number}" in lines}

    def is_named_in(self, text: str) -> bool:
        return "satellite" in text.lower()

    def has_part_named_in(self, text: str) -> bool:
        return self.is_named_in(text)


def sections_of(services: Sequence[Service]) -> list[str]:
    merged: dict[str, list[str]] = {}
    for service in services:
        for name, lines in service.sections.items():
            merged.setdefault(name, []).extend(lines)
    return [section(name, *lines) for name, lines in merged.items() if lines]
