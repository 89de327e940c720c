"""Evaluates the output of a node's clients, "quorumpeer rings" and "stallpeer"."""

from dataclasses import dataclass, field


@dataclass
class ClientState:
    """What a client knows. Its times are those of time.monotonic()."""

    members: frozenset[int] = frozenset()
    # The members for which the quorum was decided. That decision follows the ring, and may wait for a quorum device.
    voters: frozenset[int] = frozenset()
    is_quorate: bool = False
    ring_seconds: float = 0
    query_seconds: float = 0
    has_lost_quorum: bool = False
    lost_members: set[int] = field(default_factory=set)
    delivery_seconds: float | None = None
    # The longest time between two deliveries. It is None if the last observation has not included the node.
    stall_seconds: float | None = None

    def read(self, line: str) -> None:
        kind, nanos, *values = line.rstrip("\n").split(" ")
        if kind == "ring":
            members = parse_ids(values[0])
            self.lost_members |= (self.members - members) | parse_ids(values[1])
            if members != self.members or values[1]:
                self.members, self.ring_seconds = members, int(nanos) / 1e9
        elif kind == "view":
            self.voters = parse_ids(values[1])
            self.has_lost_quorum |= self.is_quorate and values[0] == "0"
            self.is_quorate = values[0] == "1"
        elif kind == "query":
            # A response can overtake older notifications, so only those change is_quorate.
            self.has_lost_quorum |= self.is_quorate and values[0] == "0"
            self.query_seconds = int(nanos) / 1e9
        elif kind == "delivery":
            if self.delivery_seconds is not None and self.stall_seconds is not None:
                self.stall_seconds = max(self.stall_seconds, int(nanos) / 1e9 - self.delivery_seconds)
            self.delivery_seconds = int(nanos) / 1e9
        else:
            raise ValueError(f"a client printed an unknown line: {line!r}")

    def forget_losses(self) -> None:
        self.has_lost_quorum, self.lost_members, self.stall_seconds = False, set(), 0


def parse_ids(text: str) -> frozenset[int]:
    return frozenset(int(node) for node in text.split(",") if node)
