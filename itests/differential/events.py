"""Evaluates the output of a libquorum client, "quorumpeer rings"."""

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
        else:
            raise ValueError(f"quorumpeer printed an unknown line: {line!r}")

    def forget_losses(self) -> None:
        self.has_lost_quorum, self.lost_members = False, set()


def parse_ids(text: str) -> frozenset[int]:
    return frozenset(int(node) for node in text.split(",") if node)
