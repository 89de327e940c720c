"""Draws faults from a seed, and injects them in rounds. It knows nothing about the system under test.

The faults of a round overlap, and the system must recover after each round. The seed determines the kinds, the roles of
their victims, their variants and their timing. It cannot determine how the hosts' processes are scheduled.
"""

import math
import random
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Protocol, TypeVar

from tasks import Tasks

T = TypeVar("T")

ROUND_SIZES = (1, 1, 2, 2, 3, 3, 4)
# Later faults of a round begin within this time, so that they hit the detection of the first, or the failover.
MAX_DELAY_SECONDS = 9.0


@dataclass(frozen=True)
class Kind:
    name: str
    # Begins the fault, and returns when it has ended it.
    inject: Callable[["Fault"], None]
    # The possible victims. A role that is listed twice is twice as likely.
    roles: tuple[str, ...]
    weight: int = 2
    max_seconds: float = 10.0
    # A round has at most one fault of a group.
    group: str = ""


@dataclass(frozen=True)
class Fault:
    kind: Kind
    role: str
    delay_seconds: float
    seconds: float
    variant: int
    # Whether no other fault overlaps, so that the outcome is predictable.
    is_alone: bool
    # The host that has the role when the round begins.
    host: str = ""

    def choose(self, variants: Sequence[T]) -> T:
        return variants[self.variant % len(variants)]


class Scenario(Protocol):
    def roles(self) -> Mapping[str, str]:
        """Returns the host that has each role now."""

    def recover(self) -> None:
        """Waits until the system has recovered from a round, and checks it. Raises Failed otherwise."""


def random_rounds(kinds: Sequence[Kind], seed: int) -> Iterator[list[Fault]]:
    """Deals the kinds from a shuffled deck, so that even a short run has each kind about as often as its weight."""
    rng = random.Random(seed)
    deck: list[Kind] = []
    while True:
        size = rng.choice(ROUND_SIZES)
        if len(deck) < size:
            cards = [kind for kind in kinds for _ in range(kind.weight)]
            deck += rng.sample(cards, len(cards))
        chosen: list[Kind] = []
        for kind in list(deck):
            if len(chosen) < size and not (kind.group and any(kind.group == other.group for other in chosen)):
                chosen.append(kind)
                deck.remove(kind)
        yield [
            Fault(
                kind,
                role=rng.choice(kind.roles),
                delay_seconds=rng.uniform(0, MAX_DELAY_SECONDS) if index else 0,
                seconds=rng.uniform(0, kind.max_seconds),
                variant=rng.randrange(1 << 16),
                is_alone=len(chosen) == 1,
            )
            for index, kind in enumerate(chosen)
        ]


def listed_rounds(kinds: Sequence[Kind], text: str) -> list[list[Fault]]:
    """Parses rounds such as "move,kill:spare+reboot". Each fault has its first variant, and is as short as possible."""
    by_name = {kind.name: kind for kind in kinds}

    def parse(item: str, is_alone: bool) -> Fault:
        name, _, role = item.strip().lower().partition(":")
        if name not in by_name:
            raise ValueError(f'unknown fault "{name}"; the faults are {", ".join(by_name)}')
        kind = by_name[name]
        if role and role not in kind.roles:
            raise ValueError(f'{name} has no role "{role}"; its roles are {", ".join(dict.fromkeys(kind.roles))}')
        return Fault(kind, role or kind.roles[0], delay_seconds=0, seconds=0, variant=0, is_alone=is_alone)

    return [[parse(item, "+" not in items) for item in items.split("+")] for items in text.split(",")]


class Driver:
    def __init__(self, tasks: Tasks, scenario: Scenario) -> None:
        self.counts: Counter[str] = Counter()
        self._tasks = tasks
        self._scenario = scenario

    def run(self, rounds: Iterable[tuple[int, list[Fault]]], min_faults: float, seconds: float = math.inf) -> None:
        """Runs numbered rounds until they end, enough faults have been injected, or the time has passed."""
        end = time.monotonic() + seconds
        for number, faults in rounds:
            if self.counts.total() >= min_faults or time.monotonic() >= end:
                return
            roles = self._scenario.roles()
            self._tasks.log(f"round {number}: {' + '.join(f'{fault.kind.name}:{fault.role}' for fault in faults)}")
            self.counts.update(fault.kind.name for fault in faults)
            self._tasks.concurrently(partial(self._inject, replace(fault, host=roles[fault.role])) for fault in faults)
            self._scenario.recover()

    def _inject(self, fault: Fault) -> None:
        self._tasks.sleep(fault.delay_seconds)
        self._tasks.log(f"  begin {fault.kind.name} on {fault.host}")
        fault.kind.inject(fault)
        self._tasks.log(f"  end {fault.kind.name} on {fault.host}")
