"""Checks the events that the pods of samples/kubernetes report. They may arrive in any order, and some may be missing.

    held    SERVICE NODE LOCK TOKEN NANOSECONDS
    lost    SERVICE NODE
    invoice SERVICE NODE TOKEN NUMBER TOTAL
    cluster SERVICE NODE STATE VOTERS REACHABLE_VOTERS MEMBERS HAS_CONFLICT

All pods share this machine's monotonic clock, so their times can be compared.
"""

import itertools
import threading
from collections import defaultdict
from dataclasses import dataclass, field

from tasks import Failed


@dataclass(frozen=True)
class Grant:
    node: int
    first_nanos: int
    last_nanos: int


@dataclass(frozen=True)
class View:
    """What a pod knows of its cluster."""

    voters: int
    reachable_voters: int
    members: int
    has_conflict: bool


@dataclass
class Progress:
    """What the pods of a namespace have reported since some point in time, by node id."""

    invoicing: set[int] = field(default_factory=set)
    keeping_mailbox: set[int] = field(default_factory=set)
    views: dict[int, View] = field(default_factory=dict)


class History:
    """The events of one namespace. Thread-safe."""

    def __init__(self, namespace: str) -> None:
        self.progress = Progress()
        # Without volumes, a restart may lose the state, the counter and the total.
        self.is_durable = True
        self.states: set[str] = set()
        self._losses: list[int] = []
        self._taken_losses = 0
        self._namespace = namespace
        self._grants: dict[str, dict[int, Grant]] = defaultdict(dict)
        self._invoices: list[tuple[int, int, int]] = []
        self._lock = threading.Lock()

    def add(self, kind: str, node: int, fields: list[str]) -> None:
        with self._lock:
            if kind == "held":
                self._add_grant(fields[0], int(fields[1]), Grant(node, int(fields[2]), int(fields[2])))
            elif kind == "lost":
                self._losses.append(node)
            elif kind == "invoice":
                self._invoices.append((int(fields[0]), int(fields[1]), int(fields[2])))
                self.progress.invoicing.add(node)
            else:
                self.states.add(fields[0])
                self.progress.views[node] = View(int(fields[1]), int(fields[2]), int(fields[3]), fields[4] == "true")

    def _add_grant(self, lock: str, token: int, seen: Grant) -> None:
        known = self._grants[lock].get(token, seen)
        if known.node != seen.node:
            raise self._failure(f"the nodes {known.node} and {seen.node} both got {lock} with the token {token}")
        first, last = min(known.first_nanos, seen.first_nanos), max(known.last_nanos, seen.last_nanos)
        self._grants[lock][token] = Grant(seen.node, first, last)
        if lock != "invoices":
            self.progress.keeping_mailbox.add(seen.node)

    def _failure(self, finding: str) -> Failed:
        return Failed(f"in the namespace {self._namespace}, {finding}")

    def take_losses(self) -> list[int]:
        """Returns the nodes that have lost their mailbox since the last call."""
        with self._lock:
            losses = self._losses[self._taken_losses:]
            self._taken_losses = len(self._losses)
            return losses

    def check(self) -> None:
        with self._lock:
            if self.is_durable and len(self.states) > 1:
                raise self._failure(f"pods have served {len(self.states)} different states")
            for lock, grants in self._grants.items():
                for (token, earlier), (next_token, later) in itertools.pairwise(sorted(grants.items())):
                    if later.first_nanos <= earlier.last_nanos:
                        raise self._failure(f"node {earlier.node} held {lock} with the token {token} after node "
                                            f"{later.node} had got it with the higher token {next_token}")
            for before, after in itertools.pairwise(sorted(self._invoices) if self.is_durable else []):
                if not all(old < new for old, new in zip(before, after, strict=True)):
                    raise self._failure(f"the token, counter and total went from {before} to {after}")
                if after[2] - before[2] > after[1] - before[1]:
                    raise self._failure(f"the counter lost an increment between {before} and {after}")

    def summary(self) -> str:
        with self._lock:
            starts = sorted(grant.first_nanos for grant in self._grants["invoices"].values())
            gap_seconds = max((after - before for before, after in itertools.pairwise(starts)), default=0) / 1e9
            grants = sum(map(len, self._grants.values()))
            return (f"{self._namespace}: {grants} grants, {len(self._invoices)} invoices, "
                    f"{len(self._losses)} lost locks, longest gap between grants {gap_seconds:.1f} s")
