"""The network of one pair of servers: a switch, a gateway and a client, in network namespaces."""

import contextlib
import ctypes
import ipaddress
import os
import signal
import socket
import subprocess
import threading
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

from hosts import CLONE_NEWNET
from setups import HOST_NUMBERS, OUTER, REMOTE, ROUTED_ADDRESS, SERVERS, SUBNETS, SetUp, host_address
from tasks import TIMEOUT_SECONDS, Failed

CLONE_NEWNS = 0x20000
LIBC = ctypes.CDLL(None, use_errno=True)
SERVICE_PORT = 80
REQUEST_TIMEOUT_SECONDS = 0.5


def run(*command: str | Path, text: str = "") -> str:
    result = subprocess.run(command, input=text, capture_output=True, text=True, timeout=TIMEOUT_SECONDS, check=False)
    if result.returncode != 0:
        raise Failed(f"{' '.join(map(str, command))} exited with status {result.returncode}: {result.stderr}{text}")
    return result.stdout


def isolate_process() -> None:
    """Leaves the machine's network and its /run, so that the namespaces end with the run. Call it before any thread."""
    if LIBC.unshare(CLONE_NEWNET | CLONE_NEWNS) != 0:
        raise OSError(ctypes.get_errno(), "cannot create namespaces")
    run("mount", "--make-rprivate", "/")
    run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", "/run")
    run("mount", "-t", "tmpfs", "tmpfs", "/dev/shm")
    # The first namespace prepares /run/netns, which is not safe to do concurrently.
    run("ip", "netns", "add", "first")


def port(host: str, network: str) -> str:
    return f"{host}-{network}"


class Network:
    def __init__(self, name: str, set_up: SetUp) -> None:
        self._name = name
        self._set_up = set_up
        self._hosts: set[str] = set()
        self._listeners: dict[str, socket.socket] = {}

    def create(self) -> None:
        run("ip", "netns", "add", self.namespace("switch"))
        self._ip("switch", (f"link add {network} up type bridge mcast_snooping 0" for network in SUBNETS))
        self.add_host("gateway")
        self.add_host("client")
        with self._inside("gateway"):
            Path("/proc/sys/net/ipv4/ip_forward").write_text("1")

    def namespace(self, host: str) -> str:
        return f"{self._name}-{host}"

    def _ip(self, host: str, commands: Iterable[str]) -> None:
        run("ip", "-n", self.namespace(host), "-batch", "-", text="".join(f"{command}\n" for command in commands))

    @contextlib.contextmanager
    def _inside(self, host: str) -> Iterator[None]:
        """Moves the calling thread to a host, which costs far less than a process for each observation."""

        def enter(descriptor: int) -> None:
            if LIBC.setns(descriptor, CLONE_NEWNET) != 0:
                raise OSError(ctypes.get_errno(), f"cannot enter or leave the network of {host}")

        with open("/proc/thread-self/ns/net") as own, open(f"/run/netns/{self.namespace(host)}") as other:
            enter(other.fileno())
            try:
                yield
            finally:
                enter(own.fileno())

    def has_host(self, host: str) -> bool:
        return host in self._hosts

    def add_host(self, host: str) -> None:
        """Creates a host with all its cables plugged in."""
        number, networks = HOST_NUMBERS[host], self._set_up.networks_of(host)
        run("ip", "netns", "add", self.namespace(host))
        self._hosts.add(host)
        with self._inside(host):
            Path("/proc/sys/net/ipv6/conf/default/accept_dad").write_text("0")
        cables, settings = [], ["link set lo up"]
        for network in networks:
            peer = f"name {network} address 02:00:00:00:0{network[-1]}:{number:02x} netns {self.namespace(host)}"
            cables.append(f"link add {port(host, network)} up master {network} type veth peer {peer}")
            settings += [f"link set {network} up", f"address add {host_address(host, network)}/24 dev {network}"]
        if OUTER in networks:
            settings.append(f"address add 2001:db8::{number}/64 dev {OUTER}")
        if host != "gateway":
            settings.append(f"route add default via {host_address('gateway', OUTER if OUTER in networks else REMOTE)}")
        self._ip("switch", cables)
        self._ip(host, settings)

    def remove_host(self, host: str) -> None:
        """Removes a host with its processes and addresses. The cables go first, so that it sends nothing more."""
        self._hosts.remove(host)
        self._ip("switch", (f"link delete {port(host, network)}" for network in self._set_up.networks_of(host)))
        if listener := self._listeners.pop(host, None):
            listener.shutdown(socket.SHUT_RDWR)
        while pids := set(map(int, run("ip", "netns", "pids", self.namespace(host)).split())) - {os.getpid()}:
            for pid in pids:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
        run("ip", "netns", "delete", self.namespace(host))

    def set_cables(self, unplugged_ports: set[str]) -> None:
        ports = [port(host, net) for host in SERVERS if host in self._hosts for net in self._set_up.networks_of(host)]
        self._ip("switch", (f"link set {name} {'down' if name in unplugged_ports else 'up'}" for name in ports))

    def set_drops(self, matches: Iterable[str]) -> None:
        """Makes the switch drop the frames that any of these nftables expressions matches."""
        drops = "".join(f"{match} drop; " for match in matches)
        rules = f"flush ruleset; table bridge cuts {{ chain cuts {{ type filter hook forward priority 0; {drops}}}; }}"
        run("ip", "netns", "exec", self.namespace("switch"), "nft", "-f", "-", text=rules + "\n")

    def route_to(self, server: str) -> None:
        self._ip("gateway", [f"route replace {ROUTED_ADDRESS} via {host_address(server, OUTER)}"])

    def start_service(self, server: str, is_healthy: Callable[[], bool]) -> None:
        """Starts a service that sends the server's name on each connection while it is healthy."""
        with self._inside(server):
            listener = socket.create_server(("", SERVICE_PORT), family=socket.AF_INET6, dualstack_ipv6=True)
        self._listeners[server] = listener

        def serve() -> None:
            with listener, contextlib.suppress(OSError):
                while True:
                    with listener.accept()[0] as connection, contextlib.suppress(OSError):
                        connection.sendall(server.encode() if is_healthy() else b"")

        threading.Thread(target=serve, daemon=True).start()

    def request(self, address: str) -> str:
        """Returns the server that responds to the client, or an empty string."""
        with self._inside("client"):
            client = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET)
        with client:
            client.settimeout(REQUEST_TIMEOUT_SECONDS)
            try:
                client.connect((address, SERVICE_PORT))
                return client.recv(100).decode()
            except OSError:
                return ""

    def has_floating_address(self, server: str) -> bool:
        if server not in self._hosts:
            return False
        with self._inside(server):
            ipv4 = " ".join(Path("/proc/thread-self/net/fib_trie").read_text().split())
            ipv6 = Path("/proc/thread-self/net/if_inet6").read_text()
        return any(
            ipaddress.ip_address(address).packed.hex() in ipv6 if ":" in address else f" {address} /32 host " in ipv4
            for address in self._set_up.addresses
        )

    def close(self) -> None:
        for host in list(self._hosts):
            self.remove_host(host)
