"""Network namespaces: those of a cluster, which itests/native/corosync-cluster creates, and those of this process."""

import contextlib
import ctypes
import itertools
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import BinaryIO

from harness import processes
from harness.failure import Failure

SCRIPT = Path(__file__).resolve().parents[2] / "native/corosync-cluster"
STATE_DIRECTORY = Path("/run/corosync-cluster")
# Long enough to wait for a ring of 64 daemons.
SCRIPT_TIMEOUT_SECONDS = 600
CLONE_NEWNET = 0x40000000
OWN_NETWORK = Path("/proc/thread-self/ns/net")

_numbers = itertools.count()


def enter_own_network(mtu: int, hosts: int = 3) -> None:
    """Moves this process to a new network namespace, with multicast and 127.0.0.1 to 127.0.0.HOSTS on its loopback."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        raise Failure(f"cannot create a network namespace: {os.strerror(ctypes.get_errno())}")
    processes.run(["ip", "link", "set", "lo", "up", "mtu", mtu, "multicast", "on"])
    processes.run(["ip", "route", "add", "224.0.0.0/4", "dev", "lo"])
    for host in range(2, hosts + 1):
        processes.run(["ip", "address", "add", f"127.0.0.{host}/8", "dev", "lo"])


def create_network(mtu: int, hosts: int) -> BinaryIO:
    """Creates a namespace as enter_own_network does, but does not stay in it. The returned file keeps it alive."""
    with OWN_NETWORK.open("rb") as current, visiting(current):
        enter_own_network(mtu, hosts)
        return OWN_NETWORK.open("rb")


@contextlib.contextmanager
def visiting(network: BinaryIO) -> Iterator[None]:
    """Moves this thread to a network namespace until the end of the block."""

    def enter(namespace: BinaryIO) -> None:
        if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET) != 0:
            raise Failure(f"cannot enter a network namespace: {os.strerror(ctypes.get_errno())}")

    with OWN_NETWORK.open("rb") as previous:
        try:
            enter(network)
            yield
        finally:
            enter(previous)


class Namespaces:
    """Each node has its own network, /etc/corosync, /run and /dev/shm. A bridge connects the nodes."""

    def __init__(self) -> None:
        # The script accepts at most eight characters.
        self.name = f"b{os.getpid() % 0x10000:04x}{next(_numbers) % 0x1000:03x}"

    def script(self, *arguments: object) -> str:
        return processes.run([SCRIPT, "--name", self.name, *arguments], SCRIPT_TIMEOUT_SECONDS)

    def node_directory(self, node: int) -> Path:
        return STATE_DIRECTORY / self.name / f"node{node}"

    def holder(self, node: int) -> int:
        """Returns the id of the process that keeps the node's namespaces alive."""
        return int((self.node_directory(node) / "holder").read_text())

    def inside(self, node: int) -> list[str]:
        """Returns the prefix that runs a command in the node's namespaces. The command keeps the process id."""
        return ["nsenter", "--target", str(self.holder(node)), "--mount", "--net", "--uts", "--wd=.", "--"]

    def close(self) -> None:
        """Stops all processes in the namespaces and removes the namespaces."""
        with processes.signals_deferred():
            subprocess.run([SCRIPT, "--name", self.name, "down"], start_new_session=True, check=False)
            (STATE_DIRECTORY / f"{self.name}.lock").unlink(missing_ok=True)
