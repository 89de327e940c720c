"""Decides whether Carousel's clients have seen something that Corosync's clients were spared."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass

# Both engines have races, and a busy machine delays either. A difference counts if all attempts show it.
ATTEMPTS = 4
# The timeouts do not include forming the ring and notifying the client.
RING_FORMATION_SECONDS = 0.75
# Even two rings of daemons differ in a stall by up to one ping interval, depending on the phases of their pings. That
# interval is a quarter of the token timeout, and the published time is 2.2 token timeouts.
PING_INTERVALS_PER_PUBLISHED_TIME = 8.8


@dataclass(frozen=True)
class Observation:
    """What the clients of one engine saw from one action to the next."""

    action: str
    # The sum of the token and consensus timeouts in cmap.
    published_seconds: float
    # The time until the last client had its new ring, if the action calls for one.
    ring_seconds: float | None = None
    lost_quorum: frozenset[int] = frozenset()
    # Pairs of a node and a member that it has lost.
    lost_members: frozenset[tuple[int, int]] = frozenset()
    quorate: frozenset[int] = frozenset()
    keeps_unreachable_pair: bool = False
    tool_status: int = 0
    # The longest time without a delivery, on the nodes that were running before the action.
    stall_seconds: float = 0
    # The exit status of the node that the action has stopped.
    exit_status: int = 0


def compare(corosync: Sequence[Observation], carousel: Sequence[Observation]) -> set[str]:
    """Returns the differences in one attempt of a step. They have no measured times, so that a repetition is equal."""
    return {
        f"action {number} ({actual.action}): {difference}"
        for number, (expected, actual) in enumerate(zip(corosync, carousel, strict=True), start=1)
        for difference in _compare(expected, actual)
    }


def _compare(corosync: Observation, carousel: Observation) -> Iterator[str]:
    for node in carousel.lost_quorum - corosync.lost_quorum:
        yield f"node {node} loses quorum only with Carousel"
    for node, member in carousel.lost_members - corosync.lost_members:
        yield f"node {node} loses member {member} only with Carousel"
    for node in carousel.quorate ^ corosync.quorate:
        yield f"node {node} ends up quorate only with {'Carousel' if node in carousel.quorate else 'Corosync'}"
    # Corosync separates the pair that the steps choose. If both engines keep it, the fault has had no effect.
    if carousel.keeps_unreachable_pair:
        yield "Carousel keeps the unreachable pair in one ring"
    if carousel.published_seconds != corosync.published_seconds:
        yield f"Carousel publishes {carousel.published_seconds} s, and Corosync {corosync.published_seconds} s"
    if (carousel.ring_seconds or 0) > carousel.published_seconds + RING_FORMATION_SECONDS:
        yield f"Carousel's new ring takes longer than the published {carousel.published_seconds} s"
    if carousel.tool_status != corosync.tool_status:
        yield f"the tool exits with {carousel.tool_status} on Carousel, and with {corosync.tool_status} on Corosync"
    phase_seconds = corosync.published_seconds / PING_INTERVALS_PER_PUBLISHED_TIME
    if carousel.stall_seconds > corosync.stall_seconds + phase_seconds + RING_FORMATION_SECONDS:
        yield "delivery stalls longer with Carousel"
    if carousel.exit_status not in (0, corosync.exit_status):
        yield f"the node exits with {carousel.exit_status} on Carousel, and with {corosync.exit_status} on Corosync"


def repeated(attempt: Callable[[], set[str]]) -> set[str]:
    """Returns the differences that all attempts have in common, and stops as soon as there are none."""
    common = attempt()
    for _ in range(ATTEMPTS - 1):
        if common:
            common = common & attempt()
    return common
