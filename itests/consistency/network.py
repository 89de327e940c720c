"""One network namespace per node. The driver's own namespace routes between them and drops packets on request."""

import subprocess
from collections.abc import Iterable


def address(node: int) -> str:
    return f"10.77.{node}.1"


def create(nodes: Iterable[int]) -> None:
    """Creates the namespaces. The caller must have its own network and mount namespaces, which remove them at exit."""
    script = "mount -t tmpfs tmpfs /run; mount -t tmpfs tmpfs /dev/shm; echo 1 > /proc/sys/net/ipv4/ip_forward"
    for node in nodes:
        script += f"""
            ip netns add node{node}
            ip link add to{node} up type veth peer name eth0 netns node{node}
            ip address add 10.77.{node}.254/24 dev to{node}
            ip -n node{node} address add {address(node)}/24 dev eth0
            ip -n node{node} link set lo up
            ip -n node{node} link set eth0 up
            ip -n node{node} route add default via 10.77.{node}.254
        """
    subprocess.run(["sh", "-ec", script], check=True)


def inside(node: int) -> list[str]:
    """Returns the command prefix that runs a program in a node's namespace."""
    return ["nsenter", f"--net=/run/netns/node{node}"]


def block(paths: Iterable[tuple[int, int]]) -> None:
    """Atomically replaces the set of (sender, receiver) pairs whose packets are dropped."""
    rules = "".join(f"iifname to{sender} oifname to{receiver} drop\n" for sender, receiver in paths)
    chain = f"chain forward {{\ntype filter hook forward priority 0\n{rules}}}"
    subprocess.run(["nft", "-f", "-"], input=f"flush ruleset\ntable ip faults {{\n{chain}\n}}\n", text=True, check=True)
