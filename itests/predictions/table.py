"""The table. Each row has a kind of service, a fault, the spares that have it, and what the client should then see.

The rows of one stop run together, which needs these rules:

- A stop has at most one row for Redis and one for the satellite, because a host has only one of each.
- A fault of a whole node, such as standby, shares a stop only with rows that it cannot affect.
- A stop has either only rows whose service is lost, or none, so that the exit status is tested for both. The exception
  is the check of an unrelated address, which is itself lost.
- Rows with an intended state share a stop with no fault, so that the status of the whole cluster must be OK.
- Rows that expect no effect from a failing check share a stop with no other fault of an address.
"""

from collections.abc import Callable
from dataclasses import dataclass

import faults
from cluster import FIRST_SPARE, LAST_SPARE, SPARES, Cluster
from faults import Fault
from kinds import (
    Application,
    FloatingAddress,
    OwnUnit,
    QuorateApplication,
    Redis,
    Satellite,
    Service,
    Singleton,
    SingletonWithAddress,
    VirtualAddress,
)

KINDS: dict[str, Callable[[Cluster, str, int], Service]] = {
    "command": Singleton,
    "redis": Redis,
    "unit": OwnUnit,
    "addressed": SingletonWithAddress,
    "floating": FloatingAddress,
    "application": Application,
    "virtual": VirtualAddress,
    "satellite": Satellite,
    "votes": QuorateApplication,
}

# The first spare has the lowest node id, so a failover would choose it.
ONE, ALL = (FIRST_SPARE,), SPARES
ANY_SPARE, ONLY_LAST_SPARE, LOST = frozenset(SPARES), frozenset({LAST_SPARE}), frozenset[str]()


@dataclass(frozen=True)
class Row:
    kind: str
    fault: Fault
    spares: tuple[str, ...]
    # The nodes that may serve the client after the stop. Any other outcome shows that the row itself is broken.
    expected: frozenset[str]

    @property
    def name(self) -> str:
        return f"{self.kind}/{self.fault.name}" + {(): "", ONE: "/one", ALL: "/all"}[self.spares]


def on_one(*requirements: tuple[str, Fault]) -> list[Row]:
    return [Row(kind, fault, ONE, ONLY_LAST_SPARE) for kind, fault in requirements]


def on_all(*requirements: tuple[str, Fault]) -> list[Row]:
    return [Row(kind, fault, ALL, LOST) for kind, fault in requirements]


def without_effect(*requirements: tuple[str, Fault]) -> list[Row]:
    return [Row(kind, fault, ALL, ANY_SPARE) for kind, fault in requirements]


PROGRAMS = (
    ("command", faults.PROGRAM),
    ("command", faults.USER),
    ("command", faults.DIRECTORY),
    ("command", faults.STOPPED),
    ("unit", faults.DIRECTORY),
    ("application", faults.STOPPED),
    ("application", faults.CANNOT_RESTART),
    ("redis", faults.REDIS_PROGRAM),
    ("virtual", faults.FORWARDING_OFF),
    ("satellite", faults.JOIN_SECRET),
)
NETWORKS = (
    ("addressed", faults.INTERFACE),
    ("addressed", faults.LINK),
    ("floating", faults.INTERFACE),
    ("floating", faults.LINK),
    ("floating", faults.CHECK),
    ("virtual", faults.POOL_UNREACHABLE),
    ("virtual", faults.FORWARD_FIREWALL),
    ("redis", faults.REDIS_USER),
    ("satellite", faults.SATELLITE_FIREWALL),
)
# No other address may have a fault here, because a refusal for the wrong reason would hide an ignored check.
CHECKS = (
    ("addressed", faults.CHECK),
    # Only an address keeps clients away from an instance that never passes its health check.
    ("addressed", faults.HEALTH_PROGRAM),
    ("addressed", faults.HEALTH_INTERPRETER),
    ("redis", faults.REDIS_MASKED),
)
MODES = (("command", faults.STANDBY), ("floating", faults.STANDBY))
EXCLUSIONS = (
    ("addressed", faults.EXCLUDED),
    ("addressed", faults.EXCLUDED_WITHOUT_PROGRAM),
    ("floating", faults.EXCLUDED),
)

STOPS: list[list[Row]] = [
    [*(Row(kind, faults.NONE, (), ANY_SPARE) for kind in KINDS), *on_one(*EXCLUSIONS)],
    on_one(*PROGRAMS),
    on_all(*PROGRAMS),
    on_one(*NETWORKS),
    on_all(*NETWORKS),
    on_one(*CHECKS, ("satellite", faults.DRAINED)),
    on_all(*CHECKS),
    on_all(*EXCLUSIONS),
    on_one(*MODES),
    on_all(*MODES),
    # A drained parent still takes a satellite that has no other parent.
    without_effect(("floating", faults.WEIGHTED_CHECK), ("satellite", faults.DRAINED)),
    without_effect(*((kind, faults.UNRELATED_CHECK) for kind in ("addressed", "floating", "virtual"))),
    [Row("votes", faults.SHUTTING_DOWN, ONE, LOST)],
    [Row("votes", faults.NODE_STOPPED, ONE, LOST)],
]
ROWS = [row for stop in STOPS for row in stop]
