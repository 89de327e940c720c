"""Senders on node 1 that send as fast as flow control allows. They fail if a member misses a message."""

import contextlib
import dataclasses
import json
from collections.abc import Sequence
from typing import Protocol

from harness import builds, processes
from harness.clients import ClientGroup
from harness.cluster import Cluster
from harness.failure import TIMEOUT_SECONDS, Failure, await_true
from harness.session import Session
from harness.shell import Shell


@dataclasses.dataclass(frozen=True)
class Flood:
    sent: int
    # The rate of deliveries to the sender.
    messages_per_second: float


def parse_flood(cluster: Cluster, output: str) -> Flood:
    result = json.loads(output)
    if result["lost"] or not result["sent"]:
        raise Failure(f"the sender of {cluster.system.name} lost {result['lost']} of its {result['sent']} messages")
    # A C client can have a long backlog when it stops sending, so the time to receive that counts too. The bundle
    # limits its pending messages and reports no such time.
    rate = result["sent"] / (result["secs"] + result["drain"]) if "drain" in result else result["tps"]
    return Flood(result["sent"], rate)


class Sender(Protocol):
    cluster: Cluster

    def flood(self, size: int, seconds: float) -> Flood:
        ...


class ClientSender:
    """The C client native/cpgload.c. Without a retry delay, it repeats a rejected call immediately."""

    GROUP = "flood"

    def __init__(
        self, session: Session, cluster: Cluster, receivers: Sequence[int] = (), retry_delay_micros: int = 0
    ) -> None:
        self.cluster = cluster
        self._command = cluster.command(1, session.client("cpgload"), "flood", "-g", self.GROUP)
        self._command += ["-w", 1 + len(receivers), "-y", retry_delay_micros]
        self._receivers = ClientGroup(session, cluster, self.GROUP, receivers)

    def flood(self, size: int, seconds: float, max_messages: int = 0) -> Flood:
        command = [*self._command, "-s", size, "-d", seconds, "-c", max_messages]
        flood = parse_flood(self.cluster, processes.run(command, seconds + TIMEOUT_SECONDS))
        counts = self._receivers.await_messages(flood.sent)
        if set(counts) - {flood.sent}:
            raise Failure(f"the clients of {self.cluster.system.name} received {counts} of {flood.sent} messages")
        return flood


class InProcessSender:
    """The bundle itests/load, which runs inside the Carousel nodes."""

    def __init__(self, session: Session, cluster: Cluster, receivers: Sequence[int] = ()) -> None:
        self.cluster = cluster
        self._sent = 0
        shells = [
            session.enter_context(contextlib.closing(Shell(cluster.state_directory(node)))) for node in (1, *receivers)
        ]
        for members in (1, len(shells)):
            for shell in shells:
                shell.ask(f"bench:join bundles {members}")
        self._shell = shells[0]
        # The bundle of another tree may lack bench:count, so only the sender's own deliveries are checked there.
        self._receivers = shells[1:] if cluster.system.tree == builds.ROOT else []

    def flood(self, size: int, seconds: float) -> Flood:
        flood = parse_flood(self.cluster, self._shell.ask(f"bench:flood {size} {seconds}"))
        self._sent += flood.sent
        await_true(
            f"all members of {self.cluster.system.name} have received {self._sent} messages",
            lambda: all(int(shell.ask("bench:count")) == self._sent for shell in self._receivers),
            logs=self.cluster.node_logs,
        )
        return flood
