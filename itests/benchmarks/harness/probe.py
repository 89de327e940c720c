"""Measures how another activity delays the messages of an ordinary application."""

from collections.abc import Callable

from harness import pacing
from harness.clients import PacedClients

LOAD = pacing.Load(100)


def observe(clients: PacedClients, seconds: float, activity: Callable[[], None] = lambda: None) -> dict[str, float]:
    """Sends 100 messages per second from node 2 to node 3 during the activity. The ideal gap is 10 ms."""
    schedule = pacing.Schedule(LOAD, seconds)
    with clients.cluster.stable():
        clients.begin(schedule)
        pacing.sleep_until(schedule.begin_nanos)
        activity()
        members = clients.finish(schedule)
    pacing.require_complete(clients.name, schedule, members)
    return {"longest gap, ms": members[-1].longest_gap_nanos / 1e6}
