"""Applies faults and an administrator's actions to one ring, and records what its clients see after each."""

import signal
import time
from collections.abc import Collection
from dataclasses import replace

from differences import Observation
from events import ClientState
from files import File
from ring import Ring
from tasks import Failed

# A ring that has just formed is observed for this long, because a loss can follow.
OBSERVATION_SECONDS = 1.5
# In this time, the client of a node that is cut off sends messages that cannot be delivered.
CUT_OFF_SECONDS = 0.5


class Actions:
    def __init__(self, ring: Ring) -> None:
        self.file = ring.file
        self.observations: list[Observation] = []
        self.token_seconds = 0.0
        self.published_seconds = 0.0
        self._ring = ring
        self._tasks = ring.tasks

    def start(self, *nodes: int) -> None:
        self._ring.start(nodes)
        # The published times do not include the start of a process.
        begin_seconds = time.monotonic()
        self._ring.start_devices(nodes)
        if not self.published_seconds:
            self._await_rings([nodes])
            self._read_timeouts(nodes[0])
        self._observe(f"start {list(nodes)}", begin_seconds)

    def stop(self, node: int) -> None:
        status = self._ring.stop(node)
        self._observe(f"stop {node}", time.monotonic())
        self.observations[-1] = replace(self.observations[-1], exit_status=status)

    def stop_while_cut_off(self, node: int) -> None:
        """Stops a node that has lost the token, and has messages to send."""
        self._partition([node], self.others(node))
        self._tasks.sleep(CUT_OFF_SECONDS)
        status = self._ring.stop(node)
        self._observe(f"cut off and stop {node}", None)
        self.observations[-1] = replace(self.observations[-1], exit_status=status)
        self._ring.control("heal")

    def kill(self, *nodes: int) -> None:
        begin_seconds = time.monotonic()
        self._ring.kill(nodes)
        self._observe(f"kill {list(nodes)}", begin_seconds)

    def power_off(self, node: int) -> None:
        """Unlike a host with a killed process, the host sends no ICMP errors and closes no connections."""
        self._partition([node], [*self.others(node), self.file.arbiter])
        begin_seconds = time.monotonic()
        self._ring.kill([node])
        self._observe(f"power off {node}", begin_seconds)
        self._ring.control("heal")

    def split(self, *groups: list[int]) -> None:
        self._partition(*groups)
        self._observe(f"split into {list(groups)}", time.monotonic(), *groups)

    def heal(self) -> None:
        self._ring.control("heal")
        self._observe("heal", time.monotonic())

    def interrupt_network(self, node: int, seconds: float) -> None:
        self._partition([node], self.others(node))
        self._tasks.sleep(seconds)
        self._ring.control("heal")
        self._observe_through_timeouts(f"cut off {node} briefly")

    def break_path(self, first: int, second: int) -> None:
        """Repairs the path as soon as the pair is separated, because such a ring never becomes stable."""

        def excluded() -> set[int]:
            # A client can fence only when the new ring has decided on its quorum.
            views = [client.voters for client in self._ring.clients().values() if client.is_quorate]
            return {node for view in views for node in {first, second} - view}

        self._partition([first], [second])
        self._tasks.within(4 * self.published_seconds, excluded)
        outside = excluded()
        self._ring.control("heal")
        self._observe_through_timeouts(f"break the path between {first} and {second}")
        seen = self.observations.pop()
        # An excluded daemon has no quorum, but the next merge often comes before it has notified its clients.
        lost_quorum = seen.lost_quorum | outside
        self.observations.append(replace(seen, lost_quorum=lost_quorum, keeps_unreachable_pair=not outside))

    def pause(self, *stages: tuple[float, list[int]]) -> None:
        """Pauses the nodes of all stages. Each stage has a delay in seconds, and the nodes that then resume."""
        nodes = [node for _, group in stages for node in group]
        self._ring.send(nodes, signal.SIGSTOP)
        for seconds, group in stages:
            self._tasks.sleep(seconds)
            self._ring.send(group, signal.SIGCONT)
        self._observe_through_timeouts(f"pause and resume {nodes}")

    def pause_until_removed(self, node: int) -> None:
        self._ring.send([node], signal.SIGSTOP)
        self._observe(f"pause {node}", time.monotonic(), self.others(node))
        self._ring.send([node], signal.SIGCONT)
        self._observe(f"resume {node}", time.monotonic())

    def expect_one_vote(self, node: int) -> None:
        status = self._ring.tool(node, "corosync-quorumtool -e 1").returncode
        self._observe(f"quorumtool -e 1 on {node}", None)
        self.observations[-1] = replace(self.observations[-1], tool_status=status)

    def reload(self, node: int, file: File) -> None:
        """Takes a file that changes the token timeout, which shows when a node has applied it."""
        ring = self._ring
        old_millis = ring.timeout_millis(node, "token")
        ring.write(file)
        result = ring.tool(node, "corosync-cfgtool -R")
        if result.returncode != 0:
            raise Failed(f"{ring.name} rejected a reload: {result.stdout}{result.stderr}")
        self._tasks.until(
            f"all nodes of {ring.name} have a new token timeout",
            lambda: all(ring.timeout_millis(member, "token") != old_millis for member in self.file.nodes),
        )
        self._read_timeouts(node)
        self._observe(f"reload on {node}", None)

    def others(self, node: int) -> list[int]:
        return [other for other in self.file.nodes if other != node]

    def _partition(self, *groups: list[int]) -> None:
        self._ring.control("partition", *(",".join(map(str, group)) for group in groups))

    def _read_timeouts(self, node: int) -> None:
        token_millis = self._ring.timeout_millis(node, "token")
        self.token_seconds = token_millis / 1000
        self.published_seconds = (token_millis + self._ring.timeout_millis(node, "consensus")) / 1000

    def _await_rings(self, groups: Collection[Collection[int]]) -> dict[int, ClientState]:
        """Waits until each group is a ring that responds and delivers. A ring of all nodes must also have all votes."""
        ring, begin_seconds = self._ring, time.monotonic()

        def is_formed(group: Collection[int]) -> bool:
            clients = [client for node, client in ring.clients().items() if node in group]
            if not all(c.members == c.voters == set(group) and c.query_seconds > begin_seconds for c in clients):
                return False
            if not all((c.delivery_seconds or 0) > begin_seconds for c in clients):
                return False
            is_complete = len(group) == self.file.node_count
            return not is_complete or all(c.is_quorate for c in clients) and all(map(ring.has_all_votes, group))

        self._tasks.until(
            f"{ring.name} has the rings {groups}", lambda: all(map(is_formed, groups)), 0.25, state=ring.clients
        )
        return {node: ring.clients()[node] for group in groups for node in group}

    def _observe_through_timeouts(self, action: str) -> None:
        """Observes a fault that has ended, until every timeout that it has started is over."""
        self._tasks.sleep(self.published_seconds)
        self._observe(action, None)

    def _observe(self, action: str, begin_seconds: float | None, *groups: list[int]) -> None:
        """Takes the time from which the new rings are due, and their members: by default all running nodes."""
        groups = groups or (list(self._ring.clients()),)
        self._await_rings(groups)
        self._tasks.sleep(OBSERVATION_SECONDS)
        clients = self._await_rings(groups)
        end_seconds = max((client.ring_seconds for client in clients.values()), default=0)
        self.observations.append(
            Observation(
                action,
                self.published_seconds,
                ring_seconds=None if begin_seconds is None else round(max(0, end_seconds - begin_seconds), 2),
                lost_quorum=frozenset(node for node in clients if clients[node].has_lost_quorum),
                lost_members=frozenset((node, lost) for node in clients for lost in clients[node].lost_members),
                quorate=frozenset(node for node in clients if clients[node].is_quorate),
                stall_seconds=round(max((client.stall_seconds or 0 for client in clients.values()), default=0), 2),
            )
        )
        for node, client in self._ring.clients().items():
            if node in clients:
                client.forget_losses()
            else:
                client.stall_seconds = None  # The gap of a paused node would hide the stall that its return causes.
