"""The cluster that the tutorials build: managed nodes with a singleton and a floating address that follows it."""

import re

from harness import processes
from harness.cluster import Cluster
from harness.failure import Failure, await_true

DISTRIBUTION = "full"
CRYPTO = "aes256/sha256"
ADDRESS = "10.77.0.200"
INTERFACE = "l0"
PROGRAM = "/bin/sleep"
PROGRAM_ARGUMENT = "1000000"
ADDRESS_ALONE = f"""
maglev {{
    floating.service.addr: {ADDRESS}
}}
"""
SINGLETON_WITH_ADDRESS = f"""
sam {{
    application {{
        name: service
        command: {PROGRAM} {PROGRAM_ARGUMENT}
        singleton: yes
    }}
}}
maglev {{
    floating.service.addr: {ADDRESS}
    floating.service.application: service
}}
"""


def carousel(cluster: Cluster, node: int, *arguments: str) -> str:
    return processes.run(cluster.tool(node, *arguments), env=cluster.environment())


def prepare(cluster: Cluster, sections: str) -> None:
    """Extends corosync.conf, and makes the nodes managed. That state outlives their state directories."""
    for node in cluster.nodes:
        with (cluster.namespaces.node_directory(node) / "etc/corosync.conf").open("a") as file:
            file.write(sections)
    cluster.start(cluster.nodes)
    cluster.await_ring()
    carousel(cluster, 1, "cluster", "adopt")
    for node in cluster.nodes[1:]:
        commands = re.findall(r"carousel (cluster adopt .*)", carousel(cluster, 1, "cluster", "token"))
        if not commands:
            raise Failure('"carousel cluster token" printed no command')
        carousel(cluster, node, *commands[0].split())
    carousel(cluster, 1, "cluster", "status", "--wait")
    cluster.stop()


def owners(cluster: Cluster) -> list[int]:
    """Returns the nodes that have the address."""
    query = ("ip", "address", "show", "to", ADDRESS)
    return [node for node in cluster.nodes if processes.run(cluster.command(node, *query))]


def await_owner(cluster: Cluster) -> list[int]:
    def has_one_owner() -> bool:
        cluster.require_running()
        return len(owners(cluster)) == 1

    await_true(f"one node of {cluster.system.name} has the address", has_one_owner, 180, 0.2, cluster.node_logs)
    return owners(cluster)
