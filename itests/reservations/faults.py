"""Faults of servers and of the whole disk. Each begins with a healthy cluster, gets its owner's latest record, and
repairs what it has broken."""

from cluster import ADDRESSES, EARLIER_OWNERS_FILE, START_NODE, Cluster
from iscsi import PORTS
from records import Record
from tasks import Failed

# A late write of the former owner must find records of the successor to overwrite.
SUCCESSOR_RECORDS = 15


def await_successor(cluster: Cluster, owner: Record) -> Record:
    successor = cluster.await_takeover(owner)
    cluster.tasks.until(
        f"the successor has synced {SUCCESSOR_RECORDS} records",
        lambda: sum(each.token > owner.token for each in cluster.client.records) >= SUCCESSOR_RECORDS,
    )
    return successor


def pause(cluster: Cluster, owner: Record) -> None:
    """The owner's kernel is paused until after the takeover, and resumes without contact to the other nodes."""
    server = cluster.servers[owner.server]
    peers = [name for name in ADDRESSES if name != owner.server]
    with cluster.hosts.cut((peer, owner.server) for peer in peers):
        with server.paused():
            await_successor(cluster, owner)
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
    if not cluster.stack.has_volume and "UNKNOWN" not in successor.run(f"cat {EARLIER_OWNERS_FILE}"):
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
    cluster.move(owner)


def target_restart(cluster: Cluster, owner: Record) -> None:
    """The target loses its power while the former owner is paused, and must still reject that server afterwards."""
    with cluster.servers[owner.server].paused():
        cluster.await_takeover(owner)
        cluster.storage.restart_target()
        cluster.client.await_record("the successor serves again", owner.token)


def hung_disk(cluster: Cluster, owner: Record) -> None:
    """The owner loses both paths, and queues its writes. They return after the takeover."""
    server = cluster.servers[owner.server]
    with cluster.storage.cut_paths(owner.server, PORTS):
        cluster.await_takeover(owner)
    if "Another node may now take its disks" not in server.console():
        raise Failed("the successor has needed the reset")


def cleared(cluster: Cluster, owner: Record) -> None:
    """Someone removes all registrations."""
    clear = f"sg_persist --out --clear --param-rk={cluster.key(owner)} {cluster.stack.disk()}"
    cluster.servers[owner.server].run(f"{clear} || {clear}")
    cluster.client.await_record("the singleton has restarted", owner.token)


def foreign_key(cluster: Cluster, owner: Record) -> None:
    """The idle server registers an earlier key, as multipathd would after a pause between its two commands."""
    idle, key = cluster.other(owner.server), hex(int(cluster.key(owner), 16) - 1)
    register = f"sg_persist --out --register-ignore --param-aptpl --param-sark={key} {cluster.stack.disk()}"
    cluster.servers[idle].run(f"{register} || {register} || {register}")
    cluster.await_check(f"has removed the foreign key {key}")
    if key in cluster.keys(idle):
        raise Failed("the foreign key is still registered")
    cluster.expect_same_instance(owner)
    cluster.move(owner)


SERVER_FAULTS = (pause, power_loss, reboot, crash, move, target_restart, hung_disk, cleared, foreign_key)
