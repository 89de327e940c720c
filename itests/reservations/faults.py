"""The faults. Each begins with a healthy cluster, gets its owner's latest record, and repairs what it has broken."""

from collections.abc import Callable

from cluster import ADDRESSES, START_NODE, Cluster
from iscsi import PORTS
from records import Record
from tasks import Failed

# A late write of the former owner must find records of the successor to overwrite.
SUCCESSOR_RECORDS = 15


def expect_same_instance(cluster: Cluster, owner: Record) -> None:
    if cluster.client.await_record("the singleton serves").token != owner.token:
        raise Failed("the singleton has restarted")


def await_paths(cluster: Cluster, name: str, count: int) -> None:
    script = "multipathd show paths raw format '%t %T' | grep -c 'active ready'"
    cluster.tasks.until(
        f"{name} has {count} paths", lambda: cluster.servers[name].attempt(script).output == str(count), 1
    )


def pause(cluster: Cluster, owner: Record) -> None:
    """The owner's kernel is paused until after the takeover, and resumes without contact to the other nodes."""
    server = cluster.servers[owner.server]
    peers = [name for name in ADDRESSES if name != owner.server]
    with cluster.hosts.cut((peer, owner.server) for peer in peers):
        with server.paused():
            cluster.await_takeover(owner)
            cluster.tasks.until(
                f"the successor has synced {SUCCESSOR_RECORDS} records",
                lambda: sum(each.token > owner.token for each in cluster.client.records) >= SUCCESSOR_RECORDS,
            )
        is_released = "test ! -e /run/carousel-sam/units/store.parts"
        cluster.tasks.until(
            f"{owner.server} has released the disk",
            lambda: server.was_reset() or server.attempt(is_released).status == 0,
            1,
        )


def power_loss(cluster: Cluster, owner: Record) -> None:
    """The owner loses its power."""
    cluster.servers[owner.server].power_off()
    successor = cluster.servers[cluster.await_takeover(owner).server]
    if "UNKNOWN" not in successor.run("cat /run/carousel-sam/units/store.earlier"):
        raise Failed("the successor has waited for the watchdog")


def reboot(cluster: Cluster, owner: Record) -> None:
    """The owner shuts down cleanly."""
    server = cluster.servers[owner.server]
    server.start("systemctl poweroff")
    cluster.await_takeover(owner)
    cluster.tasks.until(f"{owner.server} is off", lambda: not server.is_on())


def crash(cluster: Cluster, owner: Record) -> None:
    """The owner's node is killed."""
    server = cluster.servers[owner.server]
    server.run("systemctl kill --kill-whom=main --signal=KILL corosync")
    cluster.client.await_record("an instance has started", owner.token)
    server.attempt(START_NODE)


def move(cluster: Cluster, owner: Record) -> None:
    """An administrator moves the singleton."""
    cluster.command(f"move store {cluster.other(owner.server)}")


def target_restart(cluster: Cluster, owner: Record) -> None:
    """The target loses its power while the former owner is paused, and must still reject that server afterwards."""
    with cluster.servers[owner.server].paused():
        cluster.await_takeover(owner)
        cluster.storage.restart_target()
        cluster.client.await_record("the successor serves again", owner.token)


def path_loss(cluster: Cluster, owner: Record) -> None:
    """The owner loses one of its two paths, which then returns."""
    with cluster.storage.cut_paths(owner.server, PORTS[:1]):
        await_paths(cluster, owner.server, 1)
        expect_same_instance(cluster, owner)
    await_paths(cluster, owner.server, 2)
    expect_same_instance(cluster, owner)


def late_path(cluster: Cluster, owner: Record) -> None:
    """A server takes over with one path. The other path returns, and stays unused until the singleton restarts."""
    successor = cluster.other(owner.server)
    with cluster.storage.cut_paths(successor, PORTS[1:]):
        await_paths(cluster, successor, 1)
        move(cluster, owner)
        owner = cluster.client.await_record("the singleton has moved", owner.token)
    are_connected = "grep -cx running /sys/block/sd?/device/state | grep -c :1"
    cluster.tasks.until(
        "the path has returned", lambda: cluster.servers[successor].attempt(are_connected).output == "2", 1
    )
    cluster.await_problem("does not use the path")
    expect_same_instance(cluster, owner)
    cluster.servers[successor].run("carousel sam restart store")
    await_paths(cluster, successor, 2)


def new_session(cluster: Cluster, owner: Record) -> None:
    """The owner logs out of one path, and logs in again with a new session."""
    server, session = cluster.servers[owner.server], cluster.storage.session(PORTS[0])
    server.run(f"{session} --logout; {session} --login")
    # Either a write fails and the singleton restarts, or the path is disabled first.
    cluster.tasks.until(
        "the owner has noticed the session",
        lambda: cluster.client.records[-1].token > owner.token or "does not use" in cluster.attempt("status").output,
        1,
    )
    server.attempt("carousel sam restart store")


def hung_disk(cluster: Cluster, owner: Record) -> None:
    """The owner loses both paths, and queues its writes. They return after the takeover."""
    server = cluster.servers[owner.server]
    with cluster.storage.cut_paths(owner.server, PORTS):
        cluster.await_takeover(owner)
    if "Another node may now take its disks" not in server.console():
        raise Failed("the successor has needed the reset")


def cleared(cluster: Cluster, owner: Record) -> None:
    """Someone removes all registrations."""
    key = hex((1 << 62) + owner.token)
    path = "/dev/$(ls /sys/block/dm-0/slaves | head -n 1)"
    cluster.servers[owner.server].run(f"sg_persist --out --clear --param-rk={key} {path}")
    cluster.client.await_record("the singleton has restarted", owner.token)


FAULTS: dict[str, Callable[[Cluster, Record], None]] = {
    fault.__name__.replace("_", "-"): fault
    for fault in (
        pause,
        power_loss,
        reboot,
        crash,
        move,
        target_restart,
        path_loss,
        late_path,
        new_session,
        hung_disk,
        cleared,
    )
}
