"""The clients. They send bursts of concurrent operations, which overlap much more than a steady rate would."""

import asyncio
import itertools
import random
from collections.abc import Awaitable, Callable, Coroutine

from cluster import Cluster, Failure
from history import ABSENT, Operation
from linearizability import observed_value, written_value

# The limit for every wait. It only detects a cluster that is stuck, so it is far above what a busy machine needs.
TIMEOUT_SECONDS = 180
POLL_SECONDS = 0.25

BURST_SIZE = 12
BURST_INTERVAL_SECONDS = 2.0
MAX_PENDING_PER_NODE = 8
OPERATIONS_PER_KEY = 60
COUNTER = "orders"
LOCKS = ("invoices", "reports")


async def until(description: str, condition: Callable[[], Awaitable[bool]]) -> None:
    try:
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while not await condition():
                await asyncio.sleep(POLL_SECONDS)
    except TimeoutError:
        raise Failure(f"Timed out after {TIMEOUT_SECONDS} s waiting until {description}.") from None


class Workload:
    def __init__(self, cluster: Cluster, rng: random.Random, tasks: asyncio.TaskGroup) -> None:
        self._cluster = cluster
        self._rng = rng
        self._tasks = tasks
        self._clients: set[asyncio.Task[object]] = set()
        self._lock_users: set[int] = set()
        self._map_operations = 0
        self._values = itertools.count(1)
        self._last_seen: dict[str, str] = {}

    async def run(self) -> None:
        """Sends bursts until it is cancelled."""
        while True:
            await asyncio.sleep(self._rng.uniform(0.5, 1.5) * BURST_INTERVAL_SECONDS)
            self.burst()

    def burst(self) -> None:
        cluster, rng = self._cluster, self._rng
        nodes = [node for node in cluster.ready() if len(cluster.jvms[node].pending) < MAX_PENDING_PER_NODE]
        if not nodes:
            return
        self._spawn(cluster.call(rng.choice(nodes), "ballast", rng.randrange(8), next(self._values)))
        for node in rng.choices(nodes, k=BURST_SIZE):
            kind = rng.choices(["put", "cas", "get", "increment", "count", "acquire"], [3, 3, 3, 2, 1, 2])[0]
            if kind in ("increment", "count"):
                self._spawn(cluster.call(node, kind, COUNTER))
            elif kind != "acquire":
                self._spawn(self._use_map(node, kind))
            elif node not in self._lock_users:
                self._lock_users.add(node)
                self._spawn(self._use_lock(node, rng.choice(LOCKS), rng.choice([0, 3000]), rng.choice([0, 0, 0.3, 5])))

    def _spawn(self, client: Coroutine[None, None, object]) -> None:
        task = self._tasks.create_task(client)
        self._clients.add(task)
        task.add_done_callback(self._clients.discard)

    async def _use_map(self, node: int, kind: str) -> Operation:
        # Clients move on to new keys, which keeps the history of each key short enough for the checker.
        self._map_operations += 1
        key = f"k{self._map_operations // OPERATIONS_PER_KEY}"
        value = f"v{next(self._values)}"
        arguments = {"put": [value], "cas": [self._last_seen.get(key, "never"), value]}.get(kind, [])
        operation = await self._cluster.call(node, kind, key, *arguments)
        seen = written_value(operation) or observed_value(operation)
        if operation.is_ok and seen is not None and seen != ABSENT:
            self._last_seen[key] = seen
        return operation

    async def _use_lock(self, node: int, name: str, wait_millis: int, hold_seconds: float) -> bool:
        jvm = self._cluster.jvms.get(node)
        grant = await self._cluster.call(node, "acquire", name, wait_millis)
        is_granted = grant.is_ok and grant.result != ABSENT
        if is_granted:
            await asyncio.sleep(hold_seconds)
            if self._cluster.jvms.get(node) is jvm:
                await self._cluster.call(node, "release", name, grant.result)
        self._lock_users.discard(node)
        return is_granted

    async def await_writes(self, nodes: list[int]) -> None:
        """Waits until each of the nodes has acknowledged a new write."""
        remaining = set(nodes)

        async def has_written() -> bool:
            puts = await asyncio.gather(*(self._use_map(node, "put") for node in sorted(remaining)))
            remaining.difference_update(put.node for put in puts if put.is_ok)
            return not remaining

        await until(f"the nodes {nodes} acknowledge a write", has_written)

    async def await_recovery(self) -> None:
        """Waits for everything that must hold after the faults have ended and the bursts have stopped."""
        cluster = self._cluster
        members = sorted(cluster.members)

        async def is_idle() -> bool:
            return not self._clients

        async def results(kind: str) -> set[str | None]:
            responses = await asyncio.gather(*(cluster.call(node, kind) for node in members))
            return {each.result if each.is_ok else None for each in responses}

        async def all_vote() -> bool:
            statuses = await results("status")
            return all(each and each.startswith(f"AVAILABLE {members} {members} ") for each in statuses)

        async def are_locks_free() -> bool:
            return all([await self._use_lock(self._rng.choice(members), name, 0, 0) for name in LOCKS])

        async def have_converged() -> bool:
            digests = await results("digest")
            return len(digests) == 1 and None not in digests

        await until(f"the nodes {members} are available and are the voters", all_vote)
        await self.await_writes(members)
        await until("all operations have completed", is_idle)
        await until("all locks are free", are_locks_free)
        await until("all replicas are equal", have_converged)

    async def read_everything(self) -> None:
        """Reads all keys and the counter on every member, so that the checker sees any write that was lost."""

        async def has_read() -> bool:
            cluster = self._cluster
            reads = [await cluster.call(node, "scan") for node in cluster.members]
            reads += [await cluster.call(node, "count", COUNTER) for node in cluster.members]
            return all(read.is_ok for read in reads)

        await until("all members have read the final state", has_read)
