"""Measures the longest gap between deliveries while busy loops occupy all CPUs.

A real-time C client on node 2 sends 100 messages per second to node 3, so the ideal gap is 10 ms. The loops run at
normal priority. The longest pause is that of any safepoint on any node, including the time to reach it.

The warm-up has the same low rate, so the nodes are still compiling their code, as in the first minutes after a start.
"""

import argparse
import contextlib

from harness import options, pacing, pauses, probe, processes, systems
from harness.clients import PacedClients
from harness.session import Session
from harness.table import Table

# The loop ends by itself if the benchmark is killed. $PPID and kill are built into the shell, so it never sleeps.
BUSY_LOOP = ["sh", "-c", "while kill -0 $PPID; do i=0; while [ $i -lt 10000 ]; do i=$((i + 1)); done; done"]


def add_arguments(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--loops", type=options.counts, default="8", metavar="A,B", help="the numbers of loops (default: 8)")
    options.add_duration(parser, run_seconds=20, warm_up_seconds=4)
    systems.add_arguments(parser)


def measure(clients: PacedClients, loops: int, seconds: float) -> dict[str, float]:
    with contextlib.ExitStack() as running:
        for _ in range(loops):
            running.enter_context(processes.spawn(BUSY_LOOP))
        log = pauses.PauseLog(clients.cluster)
        values = probe.observe(clients, seconds)
        if found := log.read():
            values["longest pause, ms"] = found.longest_millis
    return values


def run(session: Session, arguments: argparse.Namespace) -> None:
    selected = systems.select(arguments)
    names = [system.name for system in selected]
    table = session.table(Table(names, systems.ratios(selected), shows_value_ranges=True))
    session.build_nodes()
    clusters = session.start_clusters(selected, java_options=pauses.JAVA_OPTIONS)
    groups = [PacedClients(session, cluster, is_real_time=arguments.sched_rr == "yes") for cluster in clusters]
    for clients in groups:
        if clients.cluster.system.tree and arguments.warm_up:
            pacing.measure([clients], probe.LOAD, arguments.warm_up)
    for _ in session.rounds():
        for loops in arguments.loops:
            for clients in groups:
                table.add(clients.name, f"{loops} loops", measure(clients, loops, arguments.seconds))
