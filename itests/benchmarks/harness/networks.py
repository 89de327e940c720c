"""The network between the members of one replicated store: a loopback interface, or links with a delay."""

import fcntl
import struct
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import BinaryIO

from harness import namespaces, processes
from harness.failure import Failure
from harness.session import Session

MTU = 1500
TUNSETIFF = 0x400454CA
IFF_TUN, IFF_NO_PI = 0x1, 0x1000
DEVICE = "delayed"
# A burst must not overflow the device while the relay waits for a CPU.
DEVICE_QUEUE_PACKETS = 10_000


class Network:
    """Each system gets its own, so that systems neither share ports nor count each other's datagrams."""

    def __init__(self, addresses: list[str], member_namespaces: list[BinaryIO]) -> None:
        self.addresses = addresses
        self._namespaces = member_namespaces

    @contextmanager
    def inside(self, index: int) -> Iterator[None]:
        """Sockets and processes that the block creates belong to that member's network namespace."""
        with namespaces.visiting(self._namespaces[index]):
            yield

    def sent_datagrams(self) -> int:
        """Returns the number of UDP sends of all members. A multicast or a UDP_SEGMENT batch counts once."""
        total = 0
        for namespace in set(self._namespaces):
            with namespaces.visiting(namespace):
                lines = Path("/proc/thread-self/net/snmp").read_text().splitlines()
            names, values = (line.split() for line in lines if line.startswith("Udp:"))
            total += int(values[names.index("OutDatagrams")])
        return total


class Loopback(Network):
    """All members share the loopback interface of one namespace."""

    def __init__(self, session: Session, size: int) -> None:
        namespace = session.enter_context(namespaces.create_network(MTU, size))
        super().__init__([f"127.0.0.{index + 1}" for index in range(size)], [namespace] * size)


class DelayedLinks(Network):
    """Each member has its own namespace, and a relay carries all packets between them. The delay is 0 at first."""

    def __init__(self, session: Session, size: int) -> None:
        member_namespaces = [session.enter_context(namespaces.create_network(MTU, 1)) for _ in range(size)]
        super().__init__([f"10.78.0.{index + 1}" for index in range(size)], member_namespaces)
        devices = [self._create_device(session, index) for index in range(size)]
        command = [session.client("delayrelay", library="c"), *devices]
        self._relay = session.enter_context(
            processes.spawn(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, pass_fds=devices)
        )

    def set_round_trip(self, millis: float) -> None:
        assert self._relay.stdin and self._relay.stdout
        print(round(millis * 1e6 / 2), file=self._relay.stdin, flush=True)
        if not self._relay.stdout.readline():
            raise Failure("the relay between the members has exited")

    def _create_device(self, session: Session, index: int) -> int:
        with self.inside(index):
            device = session.enter_context(Path("/dev/net/tun").open("r+b", buffering=0))
            fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", DEVICE.encode(), IFF_TUN | IFF_NO_PI))
            processes.run(["ip", "link", "set", DEVICE, "up", "mtu", MTU, "txqueuelen", DEVICE_QUEUE_PACKETS])
            processes.run(["ip", "address", "add", f"{self.addresses[index]}/24", "dev", DEVICE])
            processes.run(["ip", "route", "replace", "224.0.0.0/4", "dev", DEVICE])
        return device.fileno()
