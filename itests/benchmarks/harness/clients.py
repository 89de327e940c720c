"""Group members in C (native/cpgpace.c), which are the same for Carousel and Corosync."""

import dataclasses
import select
import subprocess
from collections.abc import Sequence

from harness import processes
from harness.cluster import Cluster
from harness.failure import TIMEOUT_SECONDS, Failure
from harness.pacing import MESSAGE_BYTES, Deliveries, Schedule
from harness.session import Session

# Below the nodes, which take the highest real-time priority.
REAL_TIME_PRIORITY = 50


@dataclasses.dataclass(frozen=True)
class ClientDeliveries(Deliveries):
    longest_gap_nanos: int


class ClientGroup:
    """One client on each of the given nodes, all in the same group. They run until the session ends."""

    def __init__(
        self, session: Session, cluster: Cluster, group: str, nodes: Sequence[int], is_real_time: bool = False
    ) -> None:
        self._name = cluster.system.name
        self._clients: dict[int, subprocess.Popen[str]] = {}
        for node in nodes:
            priority = REAL_TIME_PRIORITY if is_real_time else 0
            command = cluster.command(node, session.client("cpgpace"), group, len(nodes), priority)
            client = processes.spawn(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
            self._clients[node] = session.enter_context(client)
        for node in nodes:
            self._read_line(node)

    def begin(self, schedule: Schedule) -> None:
        for node, client in self._clients.items():
            due = schedule.due_nanos(node)
            arguments = (schedule.begin_nanos, due.start, due.step, len(due), schedule.end_nanos, schedule.total)
            print(*arguments, MESSAGE_BYTES, file=client.stdin, flush=True)

    def finish(self) -> list[ClientDeliveries]:
        members = []
        for node in self._clients:
            count, order_hash, longest_gap_nanos, *latency_nanos = map(int, self._read_line(node).split())
            members.append(ClientDeliveries(count, order_hash, latency_nanos, longest_gap_nanos))
        return members

    def await_messages(self, count: int) -> list[int]:
        """Waits for the messages of a sender outside this group of clients. Returns how many each client received."""
        for client in self._clients.values():
            print(0, 0, 0, 0, 0, count, 0, file=client.stdin, flush=True)
        return [member.count for member in self.finish()]

    def burst(self, sender: int, count: int, size_bytes: int) -> None:
        """Sends from one node as fast as flow control allows, and waits until all clients have the messages."""
        for node, client in self._clients.items():
            print(0, 0, 0, count if node == sender else 0, 0, count, size_bytes, file=client.stdin, flush=True)
        counts = [member.count for member in self.finish()]
        if set(counts) != {count}:
            raise Failure(f"the clients of {self._name} received {counts} of {count} messages")

    def _read_line(self, node: int) -> str:
        # A client prints one line per command, so no further line can be waiting in the stream's buffer.
        output = self._clients[node].stdout
        if output and select.select([output], [], [], 2 * TIMEOUT_SECONDS)[0] and (line := output.readline()):
            return line
        raise Failure(f"the client on node {node} of {self._name} has exited or does not respond")


class PacedClients:
    """A PacedGroup of clients. With one sender, node 2 sends, node 3 receives and node 1 has no member."""

    def __init__(self, session: Session, cluster: Cluster, is_real_time: bool = False) -> None:
        self.name = cluster.system.name
        self.node_pids = cluster.pids()
        self.cluster = cluster
        self._pair = ClientGroup(session, cluster, "pair", (2, 3), is_real_time)
        self._all = ClientGroup(session, cluster, "all", (1, 2, 3), is_real_time)

    def begin(self, schedule: Schedule) -> None:
        self._group(schedule).begin(schedule)

    def finish(self, schedule: Schedule) -> list[ClientDeliveries]:
        return self._group(schedule).finish()

    def _group(self, schedule: Schedule) -> ClientGroup:
        return self._all if schedule.load.has_three_senders else self._pair
