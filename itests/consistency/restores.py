"""Takes a backup while faults and clients are active, and restores it after the round."""

import asyncio
import itertools
import random

from cluster import NODES, POLL_SECONDS, Cluster
from workload import LOCKS, Workload


class Restores:
    def __init__(self, cluster: Cluster, workload: Workload, rng: random.Random) -> None:
        self._cluster = cluster
        self._workload = workload
        self._rng = rng
        self._numbers = itertools.count(1)
        self._rebuilds = itertools.cycle([False, True])
        self._file = ""

    async def back_up(self) -> None:
        """Repeats the backup until one succeeds."""
        while True:
            self._file = f"backup{next(self._numbers)}"
            node = self._rng.choice(sorted(self._cluster.members))
            if (await self._cluster.call(node, "backup", self._file)).is_ok:
                return
            await asyncio.sleep(POLL_SECONDS)

    async def restore(self) -> None:
        """Restores the backup, either in the running cluster while a member is away, or in a new cluster.

        The cluster must have recovered, and no client may write. Otherwise the checker could not tell which writes the
        restore has undone.
        """
        cluster, workload = self._cluster, self._workload
        caller, absent, holder = self._rng.sample(sorted(cluster.members), 3)
        await workload.read_everything()
        grant = await workload.holders.acquire(holder, LOCKS[0], 0)
        if next(self._rebuilds):
            await self._rebuild()
        else:
            await cluster.stop([absent])

        async def has_restored() -> bool:
            # All attempts use one node, so that none with an unknown outcome can take effect after the last.
            return (await cluster.call(caller, "restore", self._file)).is_ok

        await cluster.until("the restore succeeds", has_restored)
        cluster.log(f"restored {self._file}")
        await cluster.start(absent)
        if grant:
            await workload.holders.hold(grant, 0)
        await workload.read_everything()
        workload.use_new_objects()
        await workload.await_recovery()

    async def _rebuild(self) -> None:
        cluster = self._cluster
        cluster.log("replacing the cluster")
        cluster.counts["restores into a new cluster"] += 1
        await cluster.stop(list(NODES))
        for node in cluster.members:
            await cluster.wipe(node)
        for node in cluster.members:
            await cluster.start(node)
        await self._workload.await_voters()
