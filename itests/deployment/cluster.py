"""Three nodes that run an unpacked distribution on booted hosts.

An optional further host is the satellite, the backend and the target of remote checks.
"""

import json
import os
import shutil
import subprocess
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, TypeVar

from hosts import Hosts, Result
from tasks import Failed

NODES = OWNER, FIRST_SPARE, LAST_SPARE = ("node1", "node2", "node3")
SPARES = (FIRST_SPARE, LAST_SPARE)
NODE_IDS = {node: number for number, node in enumerate(NODES, 1)}
EDGE = "edge"
# The last byte of a host's addresses.
HOST_NUMBERS = {**NODE_IDS, EDGE: 21}
ADDRESSES = {host: f"10.78.0.{number}" for host, number in HOST_NUMBERS.items()}
CLIENT_ADDRESS = "10.78.0.9"
HOME = "/opt/carousel"
CAROUSEL = f"{HOME}/bin/carousel"
SERVER = "/opt/server"
# With systemd's search path, a command finds the same Java as the node, and can share its start-up caches.
SERVICE_PATH = "PATH=/usr/local/sbin:/usr/local/bin:$PATH"

# The long token keeps a busy machine from evicting a node. A clean stop does not wait for it.
COMMON_SECTIONS = """
totem {
    version: 2
    cluster_name: trial
    token: 15000
    failure_detection: adaptive
}
system {
    sched_rr: no
}
"""

Item = TypeVar("Item")
Value = TypeVar("Value")


def in_parallel(function: Callable[[Item], Value], items: Iterable[Item]) -> list[Value]:
    """Unlike Tasks.concurrently, this raises a failure without ending the run, so that the next stop can follow."""
    with ThreadPoolExecutor(32) as pool:
        return list(pool.map(function, items))


def mac_address(host: str) -> str:
    """Returns the host's MAC address on each further network."""
    return f"02:00:00:00:00:{HOST_NUMBERS[host]:02x}"


def section(name: str, *lines: str) -> str:
    return "\n".join([f"{name} {{", *lines, "}"])


def node_section(name: str, node_id: int) -> str:
    return section("node", f"name: {name}", f"nodeid: {node_id}", f"ring0_addr: {ADDRESSES[name]}")


class Cluster:
    def __init__(self, hosts: Hosts) -> None:
        self.hosts = hosts
        self.tasks = hosts.tasks

    def install(self, full: Path, satellite: Path | None = None) -> None:
        """Installs the distributions with their own systemd unit. The nodes share one set of start-up caches."""
        shutil.copytree(full, self.hosts.file(OWNER, HOME), symlinks=True)
        if satellite:
            shutil.copytree(satellite, self.hosts.file(EDGE, HOME), symlinks=True)
        self.hosts.run(OWNER, f"{SERVICE_PATH} {CAROUSEL} archive")
        for spare in SPARES:
            subprocess.run(["cp", "--archive", self.hosts.file(OWNER, HOME), self.hosts.file(spare, HOME)], check=True)
        self.copy(full / "systemd/corosync.service", "/etc/systemd/system")
        self.run_on(self.hosts.names, "systemctl daemon-reload; echo 1 > /proc/sys/net/ipv4/ip_forward")

    def copy(self, file: Path, path: str) -> None:
        """Copies a file to all hosts."""
        for host in self.hosts.names:
            shutil.copy(file, self.hosts.file(host, path))

    def run_on(self, hosts: Iterable[str], script: str) -> None:
        in_parallel(lambda host: self.hosts.run(host, script), hosts)

    def configure(self, host: str, *sections: str) -> None:
        self.hosts.write(host, "/etc/corosync/corosync.conf", "\n".join([COMMON_SECTIONS, *sections, ""]))

    def configure_nodes(self, sections: Iterable[str]) -> None:
        nodelist = section("nodelist", *(node_section(*node) for node in NODE_IDS.items()))
        common = [nodelist, section("quorum", "provider: corosync_votequorum"), *sections]
        for node in NODES:
            self.configure(node, *common)

    def start(self, sections: Iterable[str]) -> None:
        self.configure_nodes(sections)
        self.run_on(NODES, "systemctl start corosync")

    def begin_stop(self, node: str) -> None:
        self.hosts.run(node, "systemctl stop --no-block corosync")

    def stop(self, node: str) -> None:
        self.hosts.run(node, "systemctl stop corosync")

    def reset(self) -> None:
        """Stops all nodes and deletes their state, which has the maintenance modes and the singletons' last owners."""
        self.run_on(self.hosts.names, "systemctl stop corosync; systemctl reset-failed; rm -rf /var/lib/corosync/*")

    def carousel(self, node: str, arguments: str) -> Result:
        return self.hosts.attempt(node, f"{SERVICE_PATH} {CAROUSEL} {arguments}")

    def query(self, node: str, arguments: str) -> tuple[int, dict[str, Any]]:
        """Returns the exit status and the JSON output of "carousel cluster"."""
        status, output = self.carousel(node, f"cluster {arguments} --json")
        try:
            return status, json.loads(output)
        except ValueError:
            raise Failed(f'"cluster {arguments}" on {node} exited with status {status}: {output}') from None

    def add_network(self, interface: str, prefix: str) -> None:
        """Connects the hosts and the client by a further switch, whose ports are named INTERFACE-HOST."""
        commands = [f"link add {interface} up type bridge", f"address add {prefix}.9/24 dev {interface}"]
        for host in self.hosts.names:
            peer = f"peer name {interface} address {mac_address(host)} netns {self.hosts.control('network', host)}"
            commands.append(f"link add {interface}-{host} up master {interface} type veth {peer}")
        self.change_switch(*commands)
        for host in self.hosts.names:
            address = f"{prefix}.{HOST_NUMBERS[host]}/24"
            self.hosts.run(host, f"ip address add {address} dev {interface}; ip link set {interface} up")

    def change_switch(self, *commands: str) -> None:
        subprocess.run(["ip", "-n", self.hosts.switch, "-batch", "-"], input="\n".join(commands), text=True, check=True)

    def write_secret(self, hosts: Iterable[str], path: str) -> None:
        """Gives these hosts the same new secret."""
        secret = os.urandom(256)
        for host in hosts:
            self.hosts.file(host, path).write_bytes(secret)
            self.hosts.file(host, path).chmod(0o400)
