"""The clients. They send bursts of concurrent operations, which overlap much more than a steady rate would."""

import asyncio
import contextlib
import itertools
import random
from collections.abc import Coroutine

from cluster import Cluster
from history import ABSENT, Operation, pairs
from holders import ELECTION, Holders
from linearizability import observed_value, written_value
from transactions import KEYS, terms

BURST_SIZE = 16
BURST_INTERVAL_SECONDS = 2.0
OPERATIONS_PER_KEY = 60
OPERATIONS_PER_GROUP = 24
LOCKS = ("invoices", "reports")
# The lock that the victim of a fault holds while another node waits for it.
CONTESTED_LOCK = "contested"
WEIGHTS = {"put": 3, "cas": 3, "get": 3, "transact": 3, "snapshot": 2, "increment": 2, "count": 1, "lock": 3}


class Workload:
    def __init__(self, cluster: Cluster, rng: random.Random, tasks: asyncio.TaskGroup) -> None:
        self.holders = Holders(cluster, rng, self.spawn)
        self._cluster = cluster
        self._rng = rng
        self._tasks = tasks
        self._clients: set[asyncio.Task[object]] = set()
        self._lock_users: set[int] = set()
        self._map_operations = 0
        self._group_operations = 0
        self._counter = "c0"
        self._values = itertools.count(1)
        self._last_seen: dict[str, str] = {}

    async def run(self) -> None:
        """Sends bursts until it is cancelled."""
        self.holders.hurry.clear()
        while True:
            await asyncio.sleep(self._rng.uniform(0.5, 1.5) * BURST_INTERVAL_SECONDS)
            self.burst()

    def burst(self) -> None:
        cluster, rng = self._cluster, self._rng
        nodes = [node for node in cluster.ready() if cluster.jvms[node].has_capacity()]
        if not nodes:
            return
        self.spawn(cluster.call(rng.choice(nodes), "ballast", rng.randrange(8), next(self._values)))
        self.holders.write()
        for node in rng.choices(nodes, k=BURST_SIZE):
            kind = rng.choices(list(WEIGHTS), list(WEIGHTS.values()))[0]
            if kind in ("increment", "count"):
                self.spawn(cluster.call(node, kind, self._counter))
            elif kind in ("transact", "snapshot"):
                self.spawn(self._use_group(node, kind))
            elif kind != "lock":
                self.spawn(self._use_map(node, kind))
            elif node not in self._lock_users:
                self._lock_users.add(node)
                self.spawn(self._use_lock(node))

    async def contest(self, holder: int, waiter: int) -> None:
        """Lets one node hold a lock and another wait for it, as far as the present faults allow that."""
        has_responded = asyncio.Event()

        async def hold() -> None:
            grant = await self.holders.acquire(holder, CONTESTED_LOCK, 0)
            has_responded.set()
            if grant:
                self.spawn(self.holders.use(waiter, CONTESTED_LOCK, 10_000, 0.3))
                await self.holders.hold(grant, 10)

        self.spawn(hold())
        with contextlib.suppress(TimeoutError):
            await asyncio.wait_for(has_responded.wait(), 0.3)

    def use_new_objects(self) -> None:
        """Moves the clients to keys and a counter that no operation has used."""
        self._map_operations += OPERATIONS_PER_KEY
        self._group_operations += OPERATIONS_PER_GROUP
        self._counter = f"c{next(self._values)}"

    def spawn(self, client: Coroutine[None, None, object]) -> None:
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

    async def _use_group(self, node: int, kind: str) -> None:
        rng = self._rng
        self._group_operations += 1
        group = f"g{self._group_operations // OPERATIONS_PER_GROUP}"
        arguments = []
        if kind == "transact":
            value = f"v{next(self._values)}"
            for key in rng.sample(KEYS, rng.randint(0, 2)):
                arguments.append(f"if:{key}={self._last_seen.get(f'{group}/{key}', ABSENT)}")
            for key in rng.sample(KEYS, rng.randint(2, 3)):
                arguments.append(f"set:{key}={rng.choice([value, value, value, ABSENT])}")
        operation = await self._cluster.call(node, kind, group, *arguments)
        if operation.is_ok and operation.result != "false":
            seen = terms(operation, "set:") or dict.fromkeys(KEYS, ABSENT) | pairs(operation.result)
            self._last_seen.update((f"{group}/{key}", each) for key, each in seen.items())

    async def _use_lock(self, node: int) -> None:
        rng = self._rng
        if rng.random() < 0.4:
            await self.holders.use(node, ELECTION, 3000, rng.choice([0.3, 2]))
        else:
            await self.holders.use(node, rng.choice(LOCKS), rng.choice([0, 3000]), rng.choice([0, 0, 0.3, 5]))
        self._lock_users.discard(node)

    async def await_writes(self, nodes: list[int]) -> None:
        """Waits until each of the nodes has acknowledged a new write."""
        remaining = set(nodes)

        async def has_written() -> bool:
            puts = await asyncio.gather(*(self._use_map(node, "put") for node in sorted(remaining)))
            remaining.difference_update(put.node for put in puts if put.is_ok)
            return not remaining

        await self._cluster.until(f"the nodes {nodes} acknowledge a write", has_written)

    async def _results(self, kind: str, *arguments: str) -> set[str | None]:
        """Sends a request to all members, and returns the distinct results. None stands for a failure."""
        responses = await asyncio.gather(
            *(self._cluster.call(node, kind, *arguments) for node in self._cluster.members)
        )
        return {each.result if each.is_ok else None for each in responses}

    async def await_voters(self) -> None:
        """Waits until all members are available, and agree on the voters and on their addresses."""
        members = sorted(self._cluster.members)
        addresses = ",".join(f"{node}={self._cluster.addresses[node]}" for node in members)

        async def all_vote() -> bool:
            expected = f"AVAILABLE {members} {members} {addresses} "
            return all(each and each.startswith(expected) for each in await self._results("status"))

        await self._cluster.until(f"the nodes {addresses} are available and are the voters", all_vote)

    async def await_recovery(self) -> None:
        """Waits for everything that must hold after the faults have ended and the bursts have stopped."""
        members = sorted(self._cluster.members)

        async def is_idle() -> bool:
            return not self._clients

        async def are_locks_free() -> bool:
            names = (*LOCKS, CONTESTED_LOCK)
            return all([await self.holders.use(self._rng.choice(members), name, 0, 0) for name in names])

        async def all_get_locks() -> bool:
            return await self._results("free-lock") == {"granted"}

        async def have_converged() -> bool:
            digests = await self._results("digest", self._counter)
            return len(digests) == 1 and None not in digests

        self.holders.hurry.set()
        await self.await_voters()
        await self.await_writes(members)
        await self._cluster.until("all operations have completed", is_idle)
        await self._cluster.until("all locks are free", are_locks_free)
        await self._cluster.until("all members get a free lock", all_get_locks)
        await self._cluster.until("all replicas are equal", have_converged)
        await self._cluster.until("the reads after the last grants have completed", is_idle)

    async def read_everything(self) -> None:
        """Reads all keys and the counter on every member, so that the checker sees any write that was lost."""

        async def has_read() -> bool:
            # The counter comes first because a scan is large, and should be repeated only if it fails itself.
            return None not in await self._results("count", self._counter) and None not in await self._results("scan")

        await self._cluster.until("all members have read the whole state", has_read)
