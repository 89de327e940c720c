"""Measures the CPU time that a node needs to start.

The distribution "standard" is installed with its start-up caches for each JDK; repeat --java to measure several. One
node of an unencrypted cluster of two starts with an empty state directory, until it reports that it is ready. The CPU
time includes the start script. It is read again a little later, to include work that the node has only postponed.

With several JDKs, the baseline runs on the first one, and all ratios refer to it.
"""

import argparse
import time

from harness import options, processes, systems
from harness.cluster import Cluster
from harness.session import Session
from harness.table import Table

POLL_SECONDS = 0.005


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--later",
        type=options.seconds_or_zero,
        default=1,
        metavar="S",
        help="seconds between readiness and the second reading, or 0 for none (default: 1)",
    )
    systems.add_arguments(parser, sched_rr="no")


def cpu_millis(pid: int) -> float:
    return (processes.cpu_nanos([pid]) + processes.children_cpu_nanos(pid)) / 1e6


def measure(cluster: Cluster, later_seconds: float) -> dict[str, float]:
    begin = time.monotonic()
    cluster.start([1])
    cluster.await_ready(1, POLL_SECONDS)
    (pid,) = cluster.pids([1])
    values = {"CPU until ready, ms": cpu_millis(pid), "Time until ready, ms": (time.monotonic() - begin) * 1e3}
    if later_seconds:
        time.sleep(later_seconds)
        values[f"CPU until {later_seconds:g} s later, ms"] = cpu_millis(pid)
    values["Resident memory, MB"] = processes.resident_megabytes(pid)
    cluster.stop()
    return values


def run(session: Session, arguments: argparse.Namespace) -> None:
    selected = systems.select_for_each_jdk(arguments, with_corosync=False)
    selected.sort(key=lambda system: system.name != systems.BASELINE)
    names = [system.name for system in selected]
    table = session.table(Table(names, [(name, names[0]) for name in names[1:]]))
    session.build_nodes()
    clusters = [session.create_cluster(system, size=2) for system in selected]
    for _ in session.rounds():
        for cluster in clusters:
            table.add(cluster.system.name, "", measure(cluster, arguments.later))
