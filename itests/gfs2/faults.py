"""The cases that follow the migration. Each begins and ends with three writing nodes."""

from cluster import CAROUSEL, Cluster
from image import TOKEN_SECONDS
from tasks import Failed

TRANSPORT = "carousel.transport.udp"


def await_recovery(cluster: Cluster) -> int:
    """Waits until a node has been fenced and the others write again. Returns that node."""
    cluster.tasks.until(f"one of the nodes {sorted(cluster.power.suspects)} is fenced", lambda: cluster.power.fenced)
    (victim,) = cluster.power.fenced
    cluster.await_writes(cluster.guests.keys() - {victim})
    return victim


def expect_no_fencing(cluster: Cluster) -> None:
    """Outlasts the token and consensus timeouts. Without suspects, any request to the power switch fails the run."""
    cluster.tasks.sleep(3 * TOKEN_SECONDS)
    cluster.await_writes(cluster.guests)


def failed_path(cluster: Cluster) -> None:
    """One of two nodes that cannot reach each other is fenced, and writes resume without a repair."""
    # With the lowest id at one end, the majority needs protocol rule U-8 to synchronize reliably.
    cluster.power.suspects = {1, 3}
    with cluster.hosts.cut([("node1", "node3"), ("node3", "node1")]):
        victim = await_recovery(cluster)
    cluster.boot_fenced(victim)


def power_loss(cluster: Cluster) -> None:
    """A node that loses its power is fenced, and the others replay its journal."""
    cluster.power.suspects = {1}
    cluster.guests[1].power_off()
    cluster.boot_fenced(await_recovery(cluster))


def short_pause(cluster: Cluster) -> None:
    """A node that is paused for half the token timeout stays."""
    with cluster.guests[3].paused():
        cluster.tasks.sleep(TOKEN_SECONDS / 2)
    expect_no_fencing(cluster)


def long_pause(cluster: Cluster) -> None:
    """A node that stays paused is fenced."""
    cluster.power.suspects = {2}
    with cluster.guests[2].paused():
        victim = await_recovery(cluster)
    cluster.boot_fenced(victim)


def transport_update(cluster: Cluster) -> None:
    """A node stays while the transport of its only link is updated."""
    guest = cluster.guests[2]
    message = f"Using udp from the bundle {TRANSPORT}"
    count = guest.console().count(message)
    guest.run(f"{CAROUSEL} bundle:update {TRANSPORT}")
    cluster.tasks.until("node 2 uses the updated transport", lambda: guest.console().count(message) > count)
    expect_no_fencing(cluster)


def relay_warning(cluster: Cluster) -> None:
    """The diagnosis warns about dlm_controld only while the node may relay."""
    guest = cluster.guests[1]
    for mode, is_expected in ("tolerant", True), ("corosync", False):
        guest.run(f"corosync-cmapctl -s totem.failure_detection str {mode}")
        diagnosis = guest.attempt(f"{CAROUSEL} doctor").output
        if ("dlm_controld runs on a ring that may relay" in diagnosis) != is_expected:
            raise Failed(f"the diagnosis in the mode {mode} is wrong: {diagnosis}")


CASES = {
    case.__name__: case for case in (failed_path, transport_update, power_loss, short_pause, long_pause, relay_warning)
}
