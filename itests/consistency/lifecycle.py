"""The faults that come from the application around a member: a stop during its work, and its full heap."""

import contextlib
import itertools
import random

from cluster import Cluster
from waiting import TimedOut, until_async
from workload import Workload

WORK_MILLIS = 8000
START_SECONDS = 2
START_POLL_SECONDS = 0.05
MAX_FILLS = 3


class Lifecycle:
    def __init__(self, cluster: Cluster, workload: Workload, rng: random.Random) -> None:
        self._cluster = cluster
        self._workload = workload
        self._rng = rng
        self._numbers = itertools.count(1)

    async def begin_work(self, node: int, waiters: list[int]) -> None:
        """Lets a node work under a lock and others wait for it, as far as the present faults allow that."""
        cluster = self._cluster
        if node not in cluster.ready():
            return
        pending = cluster.jvms[node].pending
        name = f"job{next(self._numbers)}"
        self._workload.spawn(cluster.call(node, "work", name, self._rng.choice(["handle", "reentrant"]), WORK_MILLIS))

        async def has_begun() -> bool:
            return any(each.began_while_held and each.arguments[0] == name for each, _ in pending.values())

        with contextlib.suppress(TimedOut):
            await until_async(f"node {node} has begun {name}", has_begun, START_POLL_SECONDS, START_SECONDS)
        for waiter in waiters:
            self._workload.spawn(cluster.call(waiter, "work", name, "handle", 0))

    async def fill_heap(self, node: int) -> None:
        """Fills the heap of a member of a healthy cluster. It must then get locks, or fail and leave the others."""
        cluster = self._cluster
        other = min(set(cluster.members) - {node})
        cluster.jvms[node].has_filled_heap = True
        result = ""

        async def fill() -> bool:
            await cluster.call(node, "fill-heap", self._rng.choice([0, 100, 500]))
            return True

        async def has_settled() -> bool:
            nonlocal result
            result = (await cluster.call(node, "free-lock")).result
            return result in ("granted", "FAILED")

        async def has_left() -> bool:
            members = sorted(cluster.members)
            expected = f"AVAILABLE {members} {[each for each in members if each != node]} "
            return (await cluster.call(other, "status")).result.startswith(expected)

        for _ in range(MAX_FILLS):
            self._workload.burst()
            await cluster.until(f"node {node} has filled its heap", fill)
            await cluster.until(f"node {node} gets a free lock or reports FAILED", has_settled)
            if result == "FAILED":
                cluster.counts["full heaps that ended a member"] += 1
                await cluster.until(f"node {other} no longer counts on node {node}", has_left)
                break
            cluster.counts["full heaps that a member survived"] += 1
        # The application itself may have lost requests, which only its exit completes.
        await cluster.stop([node])
