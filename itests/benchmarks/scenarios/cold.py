"""Measures what new nodes cost in their first minutes, without any warm-up.

Each round starts a new ring of three for each system, with aes256/sha256 and without real-time scheduling. Carousel
runs as in the tutorials: the distribution "full" with the start-up caches of the package, managed, and with a singleton
and a floating address. Corosync runs alone; "./carousel bench host" adds Pacemaker. Every node has one C client in the
same group, and node 2 sends. These phases follow each other on the same processes:

  Start        until the ring has formed, the address is served, the clients have joined and the nodes are quiet
  At rest      no messages for six times --seconds, so a minute; the memory and the threads are read afterwards
  10/s, 100/s  64-byte messages at this rate
  Bursts       2,000 messages of 1,000 bytes, then 20 of 1 MB, each until the JIT compilers have finished
  Status       one call of "carousel status" or "corosync-quorumtool -s"; only the command's own CPU time

CPU time is the mean of the nodes, without the clients and the singleton's helper processes. The nodes are quiet when
they use less than 2 % of a CPU for 0.4 s, and that interval counts towards a start or a burst. "At rest" directly
follows the start, so it still includes work of the JIT compiler. The steady phases compile the path of a message before
the bursts. To measure a burst that is almost a node's first traffic, use --seconds 0.1.

With libcrypto installed, these nodes run without the optimising compiler. A node that needs it costs more until it is
warm.
"""

import argparse
import resource
import statistics
import time

from harness import options, pacing, processes, service, systems
from harness.clients import ClientGroup
from harness.cluster import Cluster
from harness.failure import await_true
from harness.session import Session
from harness.table import Table

ROUNDS = 3
BURSTS = {"2,000 messages of 1 KB": (2000, 1000), "20 messages of 1 MB": (20, 1_000_000)}
QUIET_SECONDS = 0.4
QUIET_CPU_SHARE = 0.02
STATUS_CALLS = 5
REST_FACTOR = 6


def add_arguments(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--seconds", type=options.seconds, default=10, metavar="S", help="the length of a steady phase (default: 10)")
    add("--model", choices=("nss", "openssl"), default="nss", help="the crypto_model of both systems (default: nss)")
    add("--plain", action="store_true", help='measures the distribution "standard" without a service')
    systems.add_arguments(parser, sched_rr="no")


def cpu_millis(cluster: Cluster) -> float:
    """Includes the programs that the start script has run."""
    pids = cluster.pids()
    return (processes.cpu_nanos(pids) + sum(map(processes.children_cpu_nanos, pids))) / 1e6 / len(pids)


def await_quiet(cluster: Cluster) -> None:
    def is_quiet() -> bool:
        before = cpu_millis(cluster)
        time.sleep(QUIET_SECONDS)
        return cpu_millis(cluster) - before < QUIET_CPU_SHARE * QUIET_SECONDS * 1e3

    await_true(f"the nodes of {cluster.system.name} are quiet", is_quiet, poll_seconds=0)


class Members:
    """A PacedGroup with one client on each node."""

    def __init__(self, session: Session, cluster: Cluster) -> None:
        self.name = cluster.system.name
        self.node_pids = cluster.pids()
        self.clients = ClientGroup(session, cluster, "cold", cluster.nodes)

    def begin(self, schedule: pacing.Schedule) -> None:
        self.clients.begin(schedule)

    def finish(self, schedule: pacing.Schedule) -> list[pacing.Deliveries]:
        return list(self.clients.finish())


def status_millis(cluster: Cluster) -> float:
    def used_seconds() -> float:
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        return usage.ru_utime + usage.ru_stime

    def millis(command: list[object]) -> float:
        before = used_seconds()
        for _ in range(STATUS_CALLS):
            processes.run(command, env=cluster.environment())
        return (used_seconds() - before) * 1e3 / STATUS_CALLS

    command = cluster.tool(1, "status") if cluster.system.tree else cluster.command(1, "corosync-quorumtool", "-s")
    # Entering the namespaces is not part of the command.
    return millis(command) - millis(cluster.command(1, "true")) + millis(["true"])


def measure(session: Session, cluster: Cluster, seconds: float) -> dict[str, float]:
    cluster.start(cluster.nodes)
    cluster.await_ring()
    if cluster.system.tree and not session.options.plain:
        service.await_owner(cluster)
    members = Members(session, cluster)
    await_quiet(cluster)
    values = {"Start: CPU, ms": cpu_millis(cluster)}
    with cluster.stable():
        for load in map(pacing.Load, (0, 10, 100)):
            phase_seconds = seconds if load.rate else REST_FACTOR * seconds
            values[f"{load}: CPU, %"] = pacing.measure([members], load, phase_seconds)[members.name]["CPU, %"]
            if not load.rate:
                values["Resident memory, MB"] = statistics.mean(map(processes.resident_megabytes, cluster.pids()))
                values["Threads"] = statistics.mean(map(processes.thread_count, cluster.pids()))
        for name, (count, size_bytes) in BURSTS.items():
            await_quiet(cluster)
            before = cpu_millis(cluster)
            members.clients.burst(2, count, size_bytes)
            await_quiet(cluster)
            values[f"{name}: CPU, ms"] = cpu_millis(cluster) - before
        values["Status command: CPU, ms"] = status_millis(cluster)
    return values


def run(session: Session, arguments: argparse.Namespace) -> None:
    selected = systems.select_for_each_jdk(arguments)
    table = session.table(Table((system.name for system in selected), systems.ratios(selected)))
    session.build_nodes("standard" if arguments.plain else service.DISTRIBUTION)
    clusters = [session.create_cluster(system, 3, service.CRYPTO, arguments.model) for system in selected]
    for cluster in clusters:
        if cluster.system.tree:
            service.prepare(cluster, "" if arguments.plain else service.SINGLETON_WITH_ADDRESS)
    for _ in session.rounds():
        for cluster in clusters:
            with session.scope():
                table.add(cluster.system.name, "", measure(session, cluster, arguments.seconds))
            cluster.stop()
