"""Runs of 64-byte messages at a fixed rate, and the CPU time and latency that they cause."""

import argparse
import dataclasses
import math
import re
import time
from collections.abc import Sequence
from typing import Protocol

from harness import processes
from harness.failure import Failure
from harness.table import Table

MESSAGE_BYTES = 64
MAX_RATE = 20_000
# A run begins after this delay, so that all members have read their command.
NOTICE_NANOS = 30_000_000
# With fewer samples, the 99th percentile would be the slowest message.
MIN_SAMPLES_FOR_P99 = 200
# After a load, the token circles for a moment and the JIT compilers finish their queue.
SETTLE_SECONDS = 0.5


@dataclasses.dataclass(frozen=True)
class Load:
    """The total number of messages per second, from node 2 alone or from all three nodes in turn."""

    rate: int
    has_three_senders: bool = False

    def __str__(self) -> str:
        return f"{self.rate:,}/s{', 3 senders' * self.has_three_senders}" if self.rate else "At rest"


def loads(text: str) -> list[Load]:
    result = []
    for word in text.split(","):
        match = re.fullmatch(r"(\d+)(x3)?", word)
        if not match or int(match[1]) > MAX_RATE:
            raise argparse.ArgumentTypeError(f'"{word}" is not RATE or RATEx3 with a rate from 0 to {MAX_RATE}')
        result.append(Load(int(match[1]), bool(match[2]) and int(match[1]) > 0))
    return list(dict.fromkeys(result))


def add_rates(parser: argparse.ArgumentParser, default: str) -> None:
    parser.add_argument(
        "--rates",
        type=loads,
        default=default,
        metavar="A,B",
        help="messages per second; x3 shares the rate among three senders (default: %(default)s)",
    )


class Schedule:
    """The send times of a run that begins shortly. All processes of a machine share CLOCK_MONOTONIC."""

    def __init__(self, load: Load, seconds: float) -> None:
        self.load = load
        self.total = math.ceil(load.rate * seconds)
        self.begin_nanos = time.monotonic_ns() + NOTICE_NANOS
        self._spacing_nanos = 10**9 // max(1, load.rate)
        # The run lasts a whole number of intervals, so that its CPU time belongs to exactly this rate.
        self.end_nanos = self.begin_nanos + (self.total * self._spacing_nanos or int(seconds * 1e9))

    def due_nanos(self, node: int) -> range:
        """Returns the times at which the node sends."""
        times = range(self.begin_nanos, self.begin_nanos + self.total * self._spacing_nanos, self._spacing_nanos)
        if self.load.has_three_senders:
            return times[node - 1 :: 3]
        return times if node == 2 else times[:0]


@dataclasses.dataclass(frozen=True)
class Deliveries:
    """What one member received in a run."""

    count: int
    order_hash: int
    # One entry for each message from another node.
    latency_nanos: list[int]


def require_complete(name: str, schedule: Schedule, members: Sequence[Deliveries]) -> None:
    counts = [member.count for member in members]
    if set(counts) != {schedule.total}:
        raise Failure(f"the members of {name} received {counts} messages, expected {schedule.total} each")
    if len({member.order_hash for member in members}) > 1:
        raise Failure(f"the members of {name} received the messages in different orders")


class PacedGroup(Protocol):
    """The members of a group on the three nodes of one system."""

    name: str
    node_pids: list[int]

    def begin(self, schedule: Schedule) -> None:
        ...

    def finish(self, schedule: Schedule) -> Sequence[Deliveries]:
        ...


def sleep_until(nanos: int) -> None:
    time.sleep(max(0, nanos - time.monotonic_ns()) / 1e9)


def percentiles(members: Sequence[Deliveries]) -> dict[str, float]:
    samples = sorted(nanos for member in members for nanos in member.latency_nanos)
    percents = (50, 99) if len(samples) >= MIN_SAMPLES_FOR_P99 else (50,) if samples else ()
    return {f"p{percent}, µs": samples[math.ceil(len(samples) * percent / 100) - 1] / 1e3 for percent in percents}


def measure(groups: Sequence[PacedGroup], load: Load, seconds: float) -> dict[str, dict[str, float]]:
    """Runs the load on all groups concurrently. Returns the CPU share of a node and the latencies of each group."""
    schedule = Schedule(load, seconds)
    for group in groups:
        group.begin(schedule)
    sleep_until(schedule.begin_nanos - NOTICE_NANOS // 10)
    before = [processes.cpu_nanos(group.node_pids) for group in groups]
    sleep_until(schedule.end_nanos)
    after = [processes.cpu_nanos(group.node_pids) for group in groups]
    results = {}
    for group, first, last in zip(groups, before, after, strict=True):
        members = group.finish(schedule)
        require_complete(group.name, schedule, members)
        share = (last - first) / (schedule.end_nanos - schedule.begin_nanos) / len(group.node_pids)
        results[group.name] = {"CPU, %": 100 * share, **percentiles(members)}
    return results


def measure_round(groups: Sequence[PacedGroup], rates: Sequence[Load], seconds: float, table: Table) -> None:
    """Measures each load on one group after the other. Idle groups do not compete, so they share one run."""
    for load in rates:
        if not load.rate:
            time.sleep(SETTLE_SECONDS)
        for concurrent in [[group] for group in groups] if load.rate else [list(groups)]:
            for name, values in measure(concurrent, load, seconds).items():
                table.add(name, str(load), values)


def warm_up(group: PacedGroup, seconds: float) -> None:
    """Lets the JIT compilers see both a busy ring and single messages."""
    if seconds:
        measure([group], Load(10_000, has_three_senders=True), 0.7 * seconds)
        measure([group], Load(2000), 0.3 * seconds)
