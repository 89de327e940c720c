"""Measures how the cost of each feature grows from a usual size to ten times that, through each of its interfaces.

Each feature gets a new node of the distribution "full" with default settings, in a ring of one. A Corosync daemon runs
the jobs that it has, at the larger size. One pass at each size warms the node up, and measures the live heap after each
job. The timed rounds follow, and alternate the order of the sizes.

CPU time is that of the node, its helper processes and the kernel thread that forwards its packets. It includes garbage
collection and the work after a response. It excludes the JIT compilers, the clients, and what the empty node uses at
rest in the same time. A query is repeated, and its row shows one call. Each job must return the right result for every
item. The Java API is called by a bundle, whose time counts. A node with a bundle uses the optimising compiler.

A row meets the bounds if the CPU time grows at most 15 times, the heap at most 12 times, and the CPU time is at most 3
times the daemon's. It is "unclear" if the larger size has a measurable cost and the usual size has none.

Needs cgroup v2, the development packages of Corosync's libraries, nftables, libbpf1 and systemd-container. The other
features still run after one has failed. A missed bound does not change the exit status.
"""

import argparse
import dataclasses
import resource
import shutil
import statistics
import subprocess
import sys
import time
from collections import defaultdict

import maglevnetwork
from growthjobs import hosts
from growthjobs.features import FEATURES
from growthjobs.node import Node
from growthjobs.rows import JAVA, Call, Feature, Row
from harness import builds, processes, systems
from harness.failure import TIMEOUT_SECONDS, Failure, Interrupted
from harness.session import Session, require
from harness.table import MISSING, markdown, number, with_range

ROUNDS = 3
FACTOR = 10
MAX_CPU_GROWTH = 15
MAX_HEAP_GROWTH = 12
MAX_DAEMON_RATIO = 3
QUERY_SECONDS = 0.1
IDLE_SECONDS = 1
IDLE_SAMPLES = 3
CHECK_INTERVAL_SECONDS = 0.5
BUNDLES = (
    "bundles/coordination/target/carousel.blocks-*[0-9].jar",
    "itests/growth/target/carousel.itest.growth-*[0-9].jar",
)
HEADINGS = (
    *("Feature", "Interface", "Job", "CPU, ms", "At 10 times, ms", "CPU growth"),
    *("Heap, MB", "Heap growth", "To Corosync", "Within bounds"),
)


@dataclasses.dataclass(frozen=True)
class Cost:
    """The CPU time of a job, and the idle cost that has been subtracted from it."""

    millis: float
    idle_millis: float

    def is_measurable(self) -> bool:
        """The idle cost itself varies by about half."""
        return self.millis > self.idle_millis / 2


@dataclasses.dataclass
class Result:
    usual: list[Cost] = dataclasses.field(default_factory=list)
    large: list[Cost] = dataclasses.field(default_factory=list)
    daemon: list[Cost] = dataclasses.field(default_factory=list)
    heaps: list[float] = dataclasses.field(default_factory=list)


def feature_named(name: str) -> Feature:
    for feature in FEATURES:
        if feature.name == name:
            return feature
    raise argparse.ArgumentTypeError(f'"{name}" is not one of {", ".join(feature.name for feature in FEATURES)}')


def add_arguments(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    names = ", ".join(feature.name for feature in FEATURES)
    add("features", nargs="*", type=feature_named, metavar="FEATURE", help=f"{names} (default: all)")
    add("--rows", default="", metavar="TEXT", help="shows only the rows whose interface or job contains this text")
    add("--sched-rr", choices=("yes", "no"), default="no", help="real-time scheduling (default: no)")


def outcome(check: Call, node: Node, size: int) -> object:
    """Returns the result or the failure of a check. A service that a reload has added may still be starting."""
    try:
        return check(node, size)
    except Interrupted:
        raise
    except Failure as failure:
        return failure


def perform(node: Node, row: Row, size: int, idle_share: float) -> Cost:
    """Runs a job and confirms its result. The time of the checks is left out."""
    calls, seconds, cpu_seconds = 0, 0.0, 0.0
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while True:
        begin, before = time.monotonic(), node.meter.cpu_seconds()
        if calls:
            time.sleep(CHECK_INTERVAL_SECONDS)
        while not calls or (row.is_query and time.monotonic() - begin < QUERY_SECONDS):
            calls += 1
            confirmed = row.call(node, size)
            if not row.check and confirmed != size:
                raise Failure(f"{confirmed} of {size} items were correct")
        if not row.is_query:
            node.meter.await_quiet()
        cpu_seconds += node.meter.cpu_seconds() - before
        seconds += time.monotonic() - begin
        if not row.check or (confirmed := outcome(row.check, node, size)) == size:
            return Cost(1000 * (cpu_seconds - idle_share * seconds) / calls, 1000 * idle_share * seconds / calls)
        if time.monotonic() > deadline:
            raise Failure(f"expected {size} correct items within {TIMEOUT_SECONDS} s, but got: {confirmed}")


def run_pass(node: Node, rows: list[Row], size: int, idle_share: float, heaps: list[float] | None = None) -> list[Cost]:
    costs = []
    for row in rows:
        try:
            costs.append(perform(node, row, size, idle_share))
        except Exception:
            print(f'  the job "{row.job}" did not complete at size {size}', file=sys.stderr)
            raise
        if heaps is not None:
            heaps.append(node.meter.live_heap_megabytes())
    return costs


def measure(session: Session, feature: Feature, rows: list[Row]) -> dict[Row, Result]:
    results: dict[Row, Result] = defaultdict(Result)
    usual, large = feature.usual_size, FACTOR * feature.usual_size
    deploy = hosts.home(session) / "deploy"
    shutil.rmtree(deploy)
    deploy.mkdir()
    for pattern in BUNDLES if any(row.interface == JAVA for row in feature.rows) else ():
        shutil.copy(builds.built_file(builds.ROOT, pattern), deploy)
    node = feature.start(session, systems.System(systems.CAROUSEL, builds.ROOT))
    for size in (usual, large):
        heaps: list[float] = []
        run_pass(node, rows, size, 0, heaps)
        for row, heap in zip(rows, heaps, strict=True):
            results[row].heaps.append(heap)
    # A single sample may contain the late work of the last row.
    idle_share = min(node.meter.share(IDLE_SECONDS) for _ in range(IDLE_SAMPLES))
    shared = {row: dataclasses.replace(row, call=row.daemon) for row in rows if row.daemon}
    daemon = hosts.SingleNode(session, systems.System(systems.COROSYNC)) if shared else None
    for round_number in range(session.options.rounds):
        for size in (large, usual) if round_number % 2 else (usual, large):
            for row, cost in zip(rows, run_pass(node, rows, size, idle_share), strict=True):
                (results[row].usual if size == usual else results[row].large).append(cost)
        if daemon:
            daemon.meter.await_quiet()
            costs = run_pass(daemon, list(shared.values()), large, daemon.meter.share(IDLE_SECONDS))
            for row, cost in zip(shared, costs, strict=True):
                results[row].daemon.append(cost)
    return results


def ratios(costs: list[Cost], divisors: list[Cost]) -> list[float]:
    """Returns the ratios of the rounds, or none if most divisors are too small to measure."""
    pairs = zip(costs, divisors, strict=False)
    values = [max(0.0, cost.millis) / divisor.millis for cost, divisor in pairs if divisor.is_measurable()]
    return values if 2 * len(values) > len(costs) else []


def cpu_cell(costs: list[Cost]) -> str:
    is_measurable = 2 * sum(cost.is_measurable() for cost in costs) > len(costs)
    return number(statistics.median(cost.millis for cost in costs)) if is_measurable else "idle"


def cells(row: Row, result: Result) -> list[str]:
    growth, to_daemon = ratios(result.large, result.usual), ratios(result.large, result.daemon)
    heap_growth = result.heaps[1] / result.heaps[0]
    missed = {
        "CPU": bool(growth) and statistics.median(growth) > MAX_CPU_GROWTH and not row.faster_because,
        "heap": heap_growth > MAX_HEAP_GROWTH,
        "Corosync": bool(to_daemon) and statistics.median(to_daemon) > MAX_DAEMON_RATIO,
    }
    if any(missed.values()):
        verdict = "no: " + ", ".join(bound for bound, is_missed in missed.items() if is_missed)
    elif row.faster_because:
        verdict = f"exempt: {row.faster_because}"
    elif cpu_cell(result.large) != "idle" and (not growth or (row.daemon and not to_daemon)):
        verdict = "unclear"
    else:
        verdict = "yes"
    return [
        cpu_cell(result.usual),
        cpu_cell(result.large),
        with_range(growth, digits=2) if growth else MISSING,
        ", ".join(map(number, result.heaps)),
        number(heap_growth, digits=2),
        with_range(to_daemon, digits=2) if to_daemon else MISSING,
        verdict,
    ]


def prepare(session: Session) -> None:
    require("cc", "ip", "nsenter", "jcmd", "corosync")
    # A daemon keeps the limit that it inherits, and the usual 1,024 descriptors are too few for 1,000 clients.
    _, max_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (max_files, max_files))
    session.build(builds.distribution_module("full"), "itests/growth", "itests/satellites")
    built = builds.built_file(builds.ROOT, f"{builds.distribution_module('full')}/target/node")
    builds.install(built, hosts.home(session))
    libraries = [f"-l{name}" for name in ("cmap", "cpg", "cfg", "quorum", "votequorum")]
    source = builds.ROOT / "itests/benchmarks/native/growth.c"
    processes.run(["cc", "-O2", "-o", session.directory / "growth", source, *libraries])


def run(session: Session, arguments: argparse.Namespace) -> None:
    def is_shown(row: Row) -> bool:
        return arguments.rows in row.interface or arguments.rows in row.job

    features = [feature for feature in arguments.features or FEATURES if any(map(is_shown, feature.rows))]
    if not features:
        raise Failure(f'--rows: no interface or job contains "{arguments.rows}"')
    prepare(session)
    table, failed = [], []
    try:
        for feature in features:
            begin = time.monotonic()
            print(
                f"{feature.name}: {feature.usual_size:,} and {FACTOR * feature.usual_size:,} {feature.unit}", flush=True
            )
            rows = [row for row in feature.rows if is_shown(row) or not row.is_query]
            try:
                with session.scope():
                    results = measure(session, feature, rows)
            except Interrupted:
                raise
            except (Failure, maglevnetwork.Failure, OSError, subprocess.SubprocessError) as failure:
                print(f"  failed: {failure}", file=sys.stderr)
                failed.append(feature.name)
                table.append([feature.name, *[MISSING] * (len(HEADINGS) - 2), "failed"])
                continue
            table += [
                [feature.name, row.interface, row.job, *cells(row, results[row])] for row in filter(is_shown, rows)
            ]
            print(f"  took {time.monotonic() - begin:.0f} s", file=sys.stderr)
    finally:
        print("", markdown(HEADINGS, table), sep="\n", flush=True)
    if failed:
        raise Failure(f"these features failed: {', '.join(failed)}")
