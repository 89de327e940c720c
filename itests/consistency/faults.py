"""Injects faults in rounds. The faults of a round overlap, and the cluster must recover after each round.

The seed determines the faults, their victims and their order. It cannot determine how the JVMs are scheduled.
"""

import asyncio
import itertools
import random
import signal
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from enum import StrEnum

import network
from cluster import NODES, Cluster
from history import ABSENT
from lifecycle import Lifecycle
from restores import Restores
from workload import Workload

FAULTS_PER_ROUND = 5
MIN_STEP_SECONDS = 0.2
MAX_STEP_SECONDS = 4.0
LONG_STEP_SECONDS = 2.5


class Kind(StrEnum):
    SPLIT = "split"
    BRIDGE = "bridge"
    ONE_WAY = "one-way"
    NOISE = "noise"
    PAUSE = "pause"
    PAUSE_LEADER = "pause the leader"
    KILL = "kill"
    WIPE = "kill and wipe"
    STOP = "clean stop during work"
    STOP_TOGETHER = "simultaneous clean stops"
    FULL_HEAP = "full heap"
    KILL_ALL = "kill all"
    GROW_FIRST = "add then remove"
    SHRINK_FIRST = "remove then add"
    MOVE = "move"
    BACKUP = "backup and restore"


PARTITIONS = (Kind.SPLIT, Kind.BRIDGE, Kind.ONE_WAY)
PAUSES = (Kind.PAUSE, Kind.PAUSE_LEADER)
STOPS = (Kind.STOP, Kind.STOP_TOGETHER)
REPLACEMENTS = (Kind.GROW_FIRST, Kind.SHRINK_FIRST, Kind.MOVE)


@dataclass(eq=False)
class Fault:
    kind: Kind
    victims: list[int]


def _has_no_duplicates(kinds: list[Kind]) -> bool:
    return kinds.count(Kind.NOISE) <= 1 and kinds.count(Kind.FULL_HEAP) <= 1


def rounds(rng: random.Random) -> Iterator[list[Kind]]:
    """Yields the kinds of each round's faults. The first four rounds contain every kind."""
    kinds = [*Kind, Kind.SPLIT]
    while True:
        rng.shuffle(kinds)
        batch = [kinds[first : first + FAULTS_PER_ROUND] for first in range(0, len(kinds), FAULTS_PER_ROUND)]
        if all(sum(kind in REPLACEMENTS for kind in each) <= 1 and _has_no_duplicates(each) for each in batch):
            yield from batch
            # Later batches have more of the faults that start no JVM, which keeps a long run cheap.
            kinds = [*Kind, Kind.WIPE, Kind.KILL, *[Kind.SPLIT, Kind.SPLIT, Kind.PAUSE] * 6]
            kinds += [Kind.BRIDGE, Kind.ONE_WAY, Kind.NOISE, Kind.PAUSE_LEADER] * 4
            kinds += [*STOPS, Kind.FULL_HEAP] * 2


class Injector:
    def __init__(self, cluster: Cluster, workload: Workload, rng: random.Random, tasks: asyncio.TaskGroup) -> None:
        self.counts: Counter[Kind] = Counter()
        self._cluster = cluster
        self._workload = workload
        self._rng = rng
        self._tasks = tasks
        self._noise = network.Noise(random.Random(rng.random()), cluster.counts)
        self._restores = Restores(cluster, workload, random.Random(rng.random()))
        self._lifecycle = Lifecycle(cluster, workload, random.Random(rng.random()))
        self._is_noisy = False
        self._backup: asyncio.Task[None] | None = None
        self._partition: Fault | None = None
        self._replacement: asyncio.Task[None] | None = None
        # The nodes that have lost their data in this round, and so may not count toward a majority yet.
        self._wiped: set[int] = set()

    async def run_round(self, kinds: list[Kind]) -> None:
        rng = self._rng
        faults = self._choose_victims(kinds)
        # Each fault appears twice, for its beginning and for its end.
        steps = rng.sample(faults * 2, 2 * len(faults))
        # A full heap comes first, because another fault would excuse a member that gets no lock afterwards.
        for fault in faults:
            if fault.kind == Kind.FULL_HEAP:
                steps.remove(fault)
                steps.insert(0, fault)
        clients = self._tasks.create_task(self._workload.run())
        for index, fault in enumerate(steps):
            if fault not in steps[:index] and fault.kind in (*PARTITIONS, Kind.PAUSE):
                others = sorted(set(self._cluster.members) - set(fault.victims))
                await self._workload.contest(fault.victims[-1], others[0])
            # The fault should hit operations that are in flight.
            self._workload.burst()
            await asyncio.sleep(rng.uniform(0, 0.02))
            await (self._end(fault) if fault in steps[:index] else self._begin(fault))
            seconds = rng.uniform(MIN_STEP_SECONDS, MAX_STEP_SECONDS)
            await asyncio.sleep(seconds)
            # After a short step, the next fault should find the cluster still recovering.
            if seconds > LONG_STEP_SECONDS:
                await self._await_effect()
        await self._cluster.until("the change of the members is complete", self._is_replaced)
        await self._cluster.until("a backup has succeeded", self._is_backed_up)
        clients.cancel()
        await self._workload.await_recovery()
        self._cluster.log("recovered")
        # A node that loses its data needs one current address in its builder to find the others.
        for node in self._cluster.members:
            self._cluster.enlist(node)
        if self._backup:
            await self._restores.restore()
        self._backup = None
        self._replacement = None
        self._wiped.clear()

    async def _await_effect(self) -> None:
        """Waits for restarted JVMs, which a slow machine would otherwise keep out of the round, and for progress."""

        async def have_started() -> bool:
            return all(jvm.is_ready or jvm.is_paused for jvm in self._cluster.jvms.values())

        await self._cluster.until("all JVMs have started", have_started)
        if majority := self._healthy_majority():
            await self._workload.await_writes(majority)
            self._cluster.counts["majorities that had to write between faults"] += 1

    def _choose_victims(self, kinds: list[Kind]) -> list[Fault]:
        rng = self._rng
        members = sorted(self._cluster.members)
        # Only a minority may lose its data. A replacement can leave four voters, whose minority is one node.
        may_lose_data = rng.sample(members, 1 if set(kinds) & set(REPLACEMENTS) else 2)
        faults = []
        for kind in kinds:
            if kind == Kind.KILL_ALL:
                victims = list(NODES)
            elif kind == Kind.WIPE:
                victims = rng.sample(may_lose_data, rng.randint(1, len(may_lose_data)))
            elif kind in REPLACEMENTS:
                victims = [rng.choice(members), *(node for node in NODES if node not in members)]
            elif kind in (Kind.NOISE, Kind.BACKUP, Kind.PAUSE_LEADER):
                victims = []
            elif kind in (Kind.FULL_HEAP, Kind.STOP):
                victims = [rng.choice(members)]
            elif kind == Kind.STOP_TOGETHER:
                victims = rng.sample(members, rng.choice([2, 2, 3]))
            elif kind == Kind.BRIDGE:
                victims = rng.sample(members, 3)
            else:
                victims = rng.sample(members, rng.choice([1, 2, 2, 3] if kind in PARTITIONS else [1, 1, 2, 3]))
            faults.append(Fault(kind, victims))
        return faults

    async def _begin(self, fault: Fault) -> None:
        cluster = self._cluster
        if fault.kind == Kind.PAUSE_LEADER:
            fault.victims = await self._find_leader()
        cluster.log(f"begin {fault.kind} {fault.victims}")
        self.counts[fault.kind] += 1
        if fault.kind in PARTITIONS:
            self._partition = fault
            network.block(self._blocked_paths(fault))
        elif fault.kind in REPLACEMENTS:
            self._replacement = self._tasks.create_task(self._replace(fault))
        elif fault.kind == Kind.NOISE:
            self._is_noisy = True
            self._noise.enable(True)
        elif fault.kind == Kind.BACKUP:
            self._backup = self._tasks.create_task(self._restores.back_up())
        elif fault.kind in PAUSES:
            for node in fault.victims:
                cluster.pause(node, True)
        elif fault.kind == Kind.WIPE:
            self._wiped.update(fault.victims)
            for node in fault.victims:
                await cluster.wipe(node)
        elif fault.kind == Kind.FULL_HEAP:
            await self._lifecycle.fill_heap(fault.victims[0])
        else:
            number, gap_seconds = signal.SIGKILL, 0.0
            if fault.kind in STOPS:
                number, gap_seconds = signal.SIGTERM, self._rng.choice([0, 0.015, 0.06])
                waiters = sorted(set(cluster.members) - set(fault.victims))
                await asyncio.gather(*(self._lifecycle.begin_work(node, waiters) for node in fault.victims))

            async def stop() -> bool:
                await cluster.stop(fault.victims, number, gap_seconds)
                return True

            await cluster.until(f"the nodes {fault.victims} have exited", stop)

    async def _find_leader(self) -> list[int]:
        """Returns the node that a running member regards as the leader, if there is one."""
        cluster = self._cluster
        for node in cluster.ready():
            if node in cluster.jvms and not cluster.jvms[node].is_paused:
                response = await cluster.call(node, "leader")
                if response.is_ok and response.result != ABSENT:
                    cluster.counts["paused leaders"] += 1
                    return [int(response.result)]
        return []

    async def _end(self, fault: Fault) -> None:
        if fault.kind in REPLACEMENTS or (fault.kind in PARTITIONS and self._partition is not fault):
            return  # A replacement ends by itself, and a partition ends when the next one begins.
        self._cluster.log(f"end {fault.kind} {fault.victims}")
        if fault.kind in PARTITIONS:
            self._partition = None
            network.block([])
            return
        if fault.kind == Kind.NOISE:
            self._is_noisy = False
            self._noise.enable(False)
        for node in fault.victims:
            if fault.kind in PAUSES:
                self._cluster.pause(node, False)
            else:
                await self._cluster.start(node)

    def _blocked_paths(self, fault: Fault) -> list[tuple[int, int]]:
        # The first victim of a bridge is the node that still reaches both sides.
        side = fault.victims[1:] if fault.kind == Kind.BRIDGE else fault.victims
        outward = list(itertools.product(side, (node for node in NODES if node not in fault.victims)))
        inward = [(receiver, sender) for sender, receiver in outward]
        if fault.kind == Kind.ONE_WAY:
            return self._rng.choice([outward, inward, self._rng.sample(outward + inward, len(outward))])
        return outward + inward

    def _healthy_majority(self) -> list[int]:
        """Returns the nodes that must be able to write in spite of the current faults, which may be none."""
        if self._replacement or self._is_noisy or (self._partition and self._partition.kind != Kind.SPLIT):
            return []
        running = {node for node, jvm in self._cluster.jvms.items() if not jvm.is_paused} - self._wiped
        victims = set(self._partition.victims if self._partition else [])
        side = max(running & victims, running - victims, key=len)
        return sorted(side) if 2 * len(side) > len(self._cluster.members) else []

    async def _is_replaced(self) -> bool:
        return self._replacement is None or self._replacement.done()

    async def _is_backed_up(self) -> bool:
        return self._backup is None or self._backup.done()

    async def _replace(self, fault: Fault) -> None:
        """Replaces or moves a member while the round's other faults continue."""
        cluster = self._cluster
        old, new = fault.victims
        callers = sorted(set(cluster.members) - {old})

        async def repeat(kind: str, node: int, *addresses: str) -> None:
            for caller in itertools.cycle(callers):
                if (await cluster.call(caller, kind, node, *addresses)).is_ok:
                    cluster.log(f"completed {kind} {node}")
                    return
                await asyncio.sleep(0.5)

        async def add() -> None:
            cluster.change_address(new)
            cluster.enlist(new)
            await cluster.start(new)
            await repeat("add-member", new, cluster.addresses[new])

        async def remove() -> None:
            await repeat("remove-member", old)
            del cluster.members[old]
            await cluster.wipe(old)

        async def move() -> None:
            cluster.change_address(old)
            await repeat("change-address", old, cluster.addresses[old])
            await cluster.stop([old])
            cluster.enlist(old)
            await cluster.start(old)

        async def mistype() -> None:
            await cluster.call(callers[0], "add-unreachable", new, network.address(new, network.UNUSED_HOST))

        async def undo() -> None:
            await repeat("remove-member", new)

        # The mistyped addition can take effect after the first undo, but not after another change of the addresses.
        steps = {
            Kind.GROW_FIRST: (add, remove),
            Kind.SHRINK_FIRST: (remove, add),
            Kind.MOVE: (mistype, undo, move, undo),
        }
        for step in steps[fault.kind]:
            await step()
