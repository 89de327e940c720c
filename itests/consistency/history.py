"""The record of the operations that clients invoked, and its file format."""

import json
import math
from dataclasses import asdict, dataclass
from enum import StrEnum
from pathlib import Path

ABSENT = "-"
"""The result for an absent key, and for a lock that was not granted."""


class Outcome(StrEnum):
    OPEN = "open"
    OK = "ok"
    NOT_APPLIED = "not-applied"
    # The library reported an unknown outcome, or the process was stopped before it responded.
    UNKNOWN = "unknown"
    # The library threw an exception that its documentation does not allow.
    ERROR = "error"


@dataclass(eq=False)
class Operation:
    """One request to a member. The class ConsistencyMember defines the kinds, their arguments and their results.

    The driver reads one monotonic clock before it sends the request and after it has received the response, so the
    interval always contains the call. A slow machine only makes the interval longer.
    """

    node: int
    kind: str
    arguments: list[str]
    start_seconds: float
    end_seconds: float = math.inf
    outcome: Outcome = Outcome.OPEN
    result: str = ""
    # For a held-put: isHeld() was still true after the member had passed the write to the library.
    # For work: the member has the lock, and has begun.
    began_while_held: bool = False

    @property
    def is_ok(self) -> bool:
        return self.outcome == Outcome.OK

    @property
    def is_indefinite(self) -> bool:
        """Returns whether the operation may take effect at any time after its start, or never."""
        return self.outcome not in (Outcome.OK, Outcome.NOT_APPLIED)

    def __str__(self) -> str:
        return (
            f"[{self.start_seconds:.3f}, {self.end_seconds:.3f}] node {self.node}:"
            f" {' '.join([self.kind, *self.arguments])} -> {self.outcome} {self.result[:400]}"
        )


def pairs(text: str) -> dict[str, str]:
    """Parses a list in the form "KEY=VALUE KEY=VALUE"."""
    return dict(entry.split("=") for entry in text.split())


def save(history: list[Operation], file: Path) -> None:
    file.write_text("".join(json.dumps(asdict(operation)) + "\n" for operation in history))


def load(file: Path) -> list[Operation]:
    history = [Operation(**json.loads(line)) for line in file.read_text().splitlines()]
    for operation in history:
        operation.outcome = Outcome(operation.outcome)
    return history
