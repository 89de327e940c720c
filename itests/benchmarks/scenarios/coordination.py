"""Compares the replicated map and lock of embedded nodes with jgroups-raft and etcd. All of them sync to disk.

writes  Clients overwrite 1,000 keys with values of 100 bytes. Each client waits for its write before the next one. They
        run in the process of the leader or of a follower. With etcd, they share one gRPC connection to that server.
        The CPU time includes all members and clients. The datagrams are all UDP sends of the members, including
        tokens and heartbeats. A multicast or a UDP_SEGMENT batch counts once.
reads   The same with each system's read through the leader, which should be linearizable. Without a lease, such a read
        needs a round trip. With a delay, a note below the table names each system that had a faster read.
        The leader of jgroups-raft runs no readers, because they overflow its queue.
locks   The time from the release call on one follower until the waiting client on another follower has the lock.
kill    The longest time between two successful writes of a follower, in the --window after SIGKILL of the leader.
freeze  The same with SIGSTOP, which leaves the leader as silent as a power loss does. This part is not run by default,
        because jgroups-raft needs about 45 s per round.
kill-follower, freeze-follower
        The same after the loss of another follower. The default window includes the forming of Carousel's new ring.

Each combination of --voters and --round-trips has its own table. The losses are measured only with the fewest voters
and the shortest round trip. The members are separate processes, do not encrypt, and keep their logs on the same disk.
The row "Disk alone" shows how often that disk can sync without them.

With a round trip of 0, the members share a loopback interface. Otherwise, each has its own network namespace, and a
relay delays every packet between them by half the round trip. A client is never delayed on its path to its own member.
The relay shares the CPUs, but its CPU time is not counted. That time includes the kernel's work to receive a packet.

Carousel      Embedded nodes with data directories and default settings.
Baseline      The same from the source tree that --baseline names.
jgroups-raft  Its own raft.xml, and its file log with log_use_fsync. It has no lock, so a small state machine provides
              the map and a queue for the lock. send_commits_immediately is on while locks are measured.
etcd          Default settings. The lock is etcd's lock service.
Floor         A C program on a bare majority of the members, on the same network and disk: one round trip and one
              parallel sync. For a read, it is only the round trip, which shows the delay that the relay achieves.

Each system warms up without the delay. The warm-up ends early when its JIT compilers use less than 5 % of its CPU time.
On few CPUs they may not finish within --warm-up. The ratios then vary with the speed of the host, so check the rows
"of that in JIT compilers".

The default run takes about 25 minutes. These options measure one row in about a minute:

  --systems carousel,jgroups-raft --voters 3 --round-trips 20 --parts writes --clients 1 --roles follower --warm-up 15

Needs gcc. The comparison with etcd needs the Debian package etcd-server.
"""

import argparse
import enum
import itertools
import math
import os
import signal
import statistics
import sys
import textwrap
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from harness import options, processes, stores
from harness.failure import Failure
from harness.floor import FLOOR, Floor
from harness.networks import DelayedLinks, Loopback, Network
from harness.session import Session, require
from harness.stores import ETCD, JGROUPS_RAFT, Store
from harness.systems import BASELINE, CAROUSEL
from harness.table import Table, number

ROUNDS = 3
SYSTEMS = (CAROUSEL, JGROUPS_RAFT, ETCD)
COLUMNS = (CAROUSEL, BASELINE, JGROUPS_RAFT, ETCD, FLOOR)
LOSSES = ("kill", "kill-follower", "freeze-follower", "freeze")
PARTS = ("writes", "reads", "locks", *LOSSES)
# In the order of Store.leader_first.
ROLES = {"leader": "the leader", "follower": "a follower"}
VOTERS = ("3", "5")
MAX_ROUND_TRIP_MILLIS = 200
HOLD_SECONDS = 0.01
LEAD_SECONDS = 0.2
SETTLE_SECONDS = 0.5
WARM_UP_CLIENTS = 64
WARM_COMPILER_SHARE = 0.05
DISK_PROBE_SECONDS = 0.1
JGROUPS_RAFT_STARTS = 5
P50, FASTEST, HAND_OVER = "p50, ms", "fastest, ms", "Lock hand-over"
# See ReadOnlyRequestRepository.commit in its source, and check it again for a new release.
JGROUPS_RAFT_READS = (
    "The reads of jgroups-raft 1.1.6 are not linearizable. Its leader counts every response of a follower as a"
    " confirmation of all pending reads, even a response that was sent before the read began."
)


class Operation(enum.StrEnum):
    WRITE = "write"
    READ = "read"

    @property
    def part(self) -> str:
        """The name in --parts, which is also the member's command."""
        return f"{self}s"


def add_arguments(parser: argparse.ArgumentParser) -> None:
    options.add_duration(parser, run_seconds=1, warm_up_seconds=38)
    add = parser.add_argument
    add("--systems", type=subset(SYSTEMS), default=SYSTEMS, metavar="A,B", help="(default: carousel,jgroups-raft,etcd)")
    add("--baseline", type=options.directory, metavar="TREE", help="also measures another built source tree")
    add("--voters", type=subset(VOTERS), default=VOTERS, metavar="N,N", help="(default: 3,5)")
    add("--round-trips", type=round_trips, default="0,2,20", metavar="MS,MS", help="0 is loopback (default: 0,2,20)")
    add("--parts", type=subset(PARTS), default=PARTS[:-1], metavar="A,B", help="(default: all but freeze)")
    add("--clients", type=options.counts, default="1,64", metavar="N,N", help="(default: 1,64)")
    add("--roles", type=subset([*ROLES]), default=[*ROLES], metavar="A,B", help="(default: leader,follower)")
    add("--window", type=options.seconds, default=6, metavar="S", help="of writes after a loss (default: 6)")
    stores.add_arguments(parser)


def round_trips(text: str) -> list[float]:
    millis = sorted(set(map(float, text.split(","))))
    if not all(0 <= value <= MAX_ROUND_TRIP_MILLIS for value in millis):
        raise argparse.ArgumentTypeError(f"a round trip must be between 0 and {MAX_ROUND_TRIP_MILLIS} ms")
    return millis


def subset(choices: Sequence[str]) -> Callable[[str], list[str]]:
    def parse(text: str) -> list[str]:
        chosen = [choice for choice in choices if choice.lower() in options.names(text)]
        if len(chosen) != len(options.names(text)):
            raise argparse.ArgumentTypeError(f'"{text}" is not a list of {", ".join(choices).lower()}')
        return chosen

    return parse


def syncs_per_second(directory: Path) -> float:
    """Measures the disk alone, because its speed can change between two runs."""
    with (directory / "probe").open("wb", buffering=0) as file:
        start, count = time.monotonic(), 0
        while time.monotonic() - start < DISK_PROBE_SECONDS:
            file.write(bytes(100))
            os.fdatasync(file.fileno())
            count += 1
        return count / (time.monotonic() - start)


def supports(store: Store, operation: Operation, role: str) -> bool:
    """The leader of jgroups-raft completes reads faster than it processes the responses that they cause. It then
    rejects calls, and its backlog slows all later measurements."""
    return (store.system, operation, role) != (JGROUPS_RAFT, Operation.READ, "leader")


def measure_load(store: Store, operation: Operation, role: str, clients: int, seconds: float) -> dict[str, float]:
    member = store.members[store.leader_first()[[*ROLES].index(role)]]
    cpu_before, jvm_before = store.cpu_nanos(), processes.cpu_nanos([member.jvm.pid])
    compilers_before = store.compiler_nanos()
    datagrams_before = store.network.sent_datagrams()
    count, nanos, min_nanos, p50_nanos, p99_nanos = member.call(operation.part, clients, int(seconds * 1e9))
    datagrams = store.network.sent_datagrams() - datagrams_before
    values = {
        f"{operation.part}/s": count * 1e9 / nanos,
        P50: p50_nanos / 1e6,
        "p99, ms": p99_nanos / 1e6,
        f"CPU per {operation}, µs": (store.cpu_nanos() - cpu_before) / count / 1e3,
        "of that in JIT compilers, µs": (store.compiler_nanos() - compilers_before).total() / count / 1e3,
    }
    if operation is Operation.READ:
        values[FASTEST] = min_nanos / 1e6
    if clients == 1 and store.uses_udp:
        values[f"datagrams per {operation}"] = datagrams / count
    if member.jvm is not member.server:
        values["of that in the client, µs"] = (processes.cpu_nanos([member.jvm.pid]) - jvm_before) / count / 1e3
    return values


def measure_hand_over(store: Store, seconds: float, round_trip_millis: float) -> dict[str, float]:
    holder, waiter = (store.members[index] for index in store.leader_first()[1:3])
    for member in store.members.values():
        member.call("tune-for-locks", 1)
    holder.call("request")
    holder.call("await-grant")
    millis: list[float] = []
    end = time.monotonic() + seconds
    while not millis or time.monotonic() < end:
        if waiter.call("request")[0]:
            raise Failure(f"{store.name} granted a lock that was held")
        # The messages of the request must have arrived everywhere, or they could help or delay the hand-over.
        time.sleep(HOLD_SECONDS + round_trip_millis / 1e3)
        [release_nanos] = holder.call("release")
        [grant_nanos] = waiter.call("await-grant")
        millis.append((grant_nanos - release_nanos) / 1e6)
        holder, waiter = waiter, holder
    holder.call("release")
    for member in store.members.values():
        member.call("tune-for-locks", 0)
    return {P50: statistics.median(millis)}


def measure_pause(store: Store, part: str, window_seconds: float) -> dict[str, float]:
    loss, _, role = part.partition("-")
    leader, writer, follower = store.leader_first()[:3]
    victim = follower if role else leader
    store.members[writer].call("writes", 1, 200_000_000)
    store.members[writer].send("longest-pause", int((LEAD_SECONDS + window_seconds) * 1e9))
    time.sleep(LEAD_SECONDS)
    store.members[victim].server.send_signal(signal.SIGKILL if loss == "kill" else signal.SIGSTOP)
    time.sleep(window_seconds)
    [pause_nanos] = store.members[writer].response()
    restart(store, victim)
    return {f"Longest write pause after a {loss} of {ROLES[role or 'leader']}, ms": pause_nanos / 1e6}


def restart(store: Store, index: int) -> None:
    """jgroups-raft rejects a new process until it has noticed the death of the frozen one, so it gets more attempts."""
    for attempts_left in reversed(range(JGROUPS_RAFT_STARTS if store.system == JGROUPS_RAFT else 1)):
        store.kill([index])
        try:
            store.start([index])
        except Failure:
            if not attempts_left:
                raise
        else:
            return


def selected_operations(arguments: argparse.Namespace) -> list[Operation]:
    return [operation for operation in Operation if operation.part in arguments.parts]


def warm_up(store: Store, arguments: argparse.Namespace) -> None:
    """Repeats the kinds of load until the JIT compilers have almost finished, or the time is up."""
    operations = selected_operations(arguments) or [Operation.WRITE]
    loads = ((WARM_UP_CLIENTS, 0.8), (min(arguments.clients), 0.4))
    end = time.monotonic() + arguments.warm_up
    while time.monotonic() < end:
        cpu_before, compilers_before = store.cpu_nanos(), store.compiler_nanos()
        for operation, (clients, seconds), role in itertools.product(operations, loads, arguments.roles):
            if supports(store, operation, role):
                measure_load(store, operation, role, clients, seconds)
        if "locks" in arguments.parts:
            measure_hand_over(store, 0.2, round_trip_millis=0)
        share = (store.compiler_nanos() - compilers_before).total() / (store.cpu_nanos() - cpu_before)
        print(f"  warming up: the JIT compilers use {share:.0%} of the CPU time", file=sys.stderr)
        if share < WARM_COMPILER_SHARE:
            return


def print_note(text: str) -> None:
    print("", textwrap.fill(text, 120), sep="\n", flush=True)


class Comparison:
    """All selected systems with the same number of voters, on the same kind of network."""

    def __init__(self, session: Session, voters: int, network: Callable[[Session, int], Network]) -> None:
        self._session, self._arguments, self._voters = session, session.options, voters
        self._floor = Floor(session, network(session, voters))
        self._stores = [Store(session, system, network(session, voters)) for system in self._arguments.systems]
        if self._arguments.baseline:
            self._stores.append(Store(session, CAROUSEL, network(session, voters), baseline=self._arguments.baseline))

    def start(self, with_warm_up: bool) -> None:
        for store in self._stores:
            print(f"starting {store.name} with {self._voters} voters", file=sys.stderr)
            store.start()
            if with_warm_up:
                store.members[0].call("write-all-keys")
                warm_up(store, self._arguments)

    def measure_operations(self, round_trip_millis: float) -> None:
        self._set_round_trip(round_trip_millis)
        arguments = self._arguments
        loads = list(itertools.product(selected_operations(arguments), arguments.clients, arguments.roles))
        with self._session.scope():
            table = self._table(round_trip_millis)
            for round_number in self._session.rounds():
                # A system's background work can outlast its run, so each system has changing predecessors.
                ordered = self._stores[::-1] if round_number % 2 else self._stores
                for store in ordered:
                    table.add(store.name, "", {"Disk alone: syncs/s": syncs_per_second(store.directory)})
                for operation, clients, role in loads:
                    row = f"{clients} {'reader' if operation is Operation.READ else 'writer'}{'s' * (clients > 1)}"
                    row += f" on {ROLES[role]}"
                    for store in (store for store in ordered if supports(store, operation, role)):
                        table.add(store.name, row, measure_load(store, operation, role, clients, arguments.seconds))
                    if clients == 1:
                        self._add_floor(table, row, with_sync=operation is Operation.WRITE)
                if "locks" in arguments.parts:
                    for store in ordered:
                        table.add(store.name, HAND_OVER, measure_hand_over(store, arguments.seconds, round_trip_millis))
                    self._add_floor(table, HAND_OVER, with_sync=True)
        if Operation.READ in selected_operations(arguments):
            self._print_notes_on_reads(table, round_trip_millis)

    def measure_losses(self, losses: list[str], round_trip_millis: float) -> None:
        self._set_round_trip(round_trip_millis)
        with self._session.scope():
            table = self._table(round_trip_millis)
            for loss in losses:
                for _ in self._session.rounds():
                    for store in self._stores:
                        table.add(store.name, "", measure_pause(store, loss, self._arguments.window))

    def _set_round_trip(self, millis: float) -> None:
        for network in (self._floor.network, *(store.network for store in self._stores)):
            if isinstance(network, DelayedLinks):
                network.set_round_trip(millis)
        # Timers that adapt to the round trip, such as TCP's, need some traffic first.
        for store, role in itertools.product(self._stores, ROLES) if millis else ():
            measure_load(store, Operation.WRITE, role, 1, SETTLE_SECONDS)

    def _table(self, round_trip_millis: float) -> Table:
        network = f"round trip of {round_trip_millis:g} ms" if round_trip_millis else "loopback"
        ratios = [(CAROUSEL, other) for other in COLUMNS[1:]]
        return self._session.table(Table(COLUMNS, ratios, title=f"{self._voters} voters, {network}"))

    def _add_floor(self, table: Table, row: str, with_sync: bool) -> None:
        table.add(FLOOR, row, {P50: self._floor.p50_millis(self._arguments.seconds, with_sync=with_sync)})

    def _print_notes_on_reads(self, table: Table, round_trip_millis: float) -> None:
        rows = [row for name, row in table.rows.items() if name.endswith(FASTEST)]
        for store in self._stores:
            if store.system == JGROUPS_RAFT:
                print_note(JGROUPS_RAFT_READS)
            fastest_millis = min((millis for row in rows for millis in row.get(store.name, ())), default=math.inf)
            if fastest_millis < round_trip_millis:
                print_note(
                    f"{store.name} returned a read after {number(fastest_millis)} ms, which is less than a round trip."
                    " No other member can have confirmed that read."
                )


def run(session: Session, arguments: argparse.Namespace) -> None:
    require(*{ETCD} & set(arguments.systems))
    stores.prepare(session)
    if peers := [stores.release(system) for system in arguments.systems if system != CAROUSEL]:
        print(f"Peers: {'; '.join(peers)}", flush=True)
    losses = [part for part in arguments.parts if part in LOSSES]
    has_operations = len(losses) < len(arguments.parts)
    for voters in map(int, arguments.voters):
        for is_delayed, group in itertools.groupby(arguments.round_trips, key=bool):
            delays = list(group)
            with session.scope():
                comparison = Comparison(session, voters, DelayedLinks if is_delayed else Loopback)
                comparison.start(with_warm_up=has_operations)
                for millis in delays if has_operations else ():
                    comparison.measure_operations(millis)
                # The losses come last, because a restarted JVM has lost its compiled code.
                if losses:
                    comparison.measure_losses(losses, delays[0])
                    losses = []
            if not has_operations:
                return
