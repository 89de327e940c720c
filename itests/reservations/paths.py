"""Faults of one path of a multipath device. None may restart the singleton, or let one of its writes fail."""

import contextlib
from collections.abc import Iterator

from cluster import ADDRESSES, Cluster
from faults import await_successor, power_loss
from iscsi import PORTS
from records import Record
from tasks import Failed

WRITE_ERRORS = ("reservation conflict", "EXT4-fs error", "Aborting journal", "Buffer I/O error", "log I/O error")


def await_paths(cluster: Cluster, name: str, count: int) -> None:
    script = "multipathd show paths raw format '%t %T' | grep -c 'active ready'"
    cluster.tasks.until(
        f"{name} has {count} paths", lambda: cluster.servers[name].attempt(script).output == str(count), 1
    )


@contextlib.contextmanager
def undisturbed(cluster: Cluster, owner: Record) -> Iterator[None]:
    """Finally requires that both paths accept the writes of the same instance, and that none has failed."""
    server = cluster.servers[owner.server]
    mark = len(server.console())
    yield
    await_paths(cluster, owner.server, 2)
    # Replacing the key with itself succeeds only on a registered path. Its conflict would be a real write's too.
    key = cluster.key(owner)
    renew = f"sg_persist -n --out --register --param-aptpl --param-rk={key} --param-sark={key} /dev/$path"
    server.run(f"for path in $(ls /sys/block/dm-0/slaves); do {renew} || {renew} || {renew}; done")
    cluster.expect_same_instance(owner)
    if errors := [line for line in server.console()[mark:].splitlines() if any(each in line for each in WRITE_ERRORS)]:
        raise Failed(f"a write has failed: {errors[0]}")


def path_loss(cluster: Cluster, owner: Record) -> None:
    """The owner loses one of its two paths, which then returns."""
    with undisturbed(cluster, owner), cluster.storage.cut_paths(owner.server, PORTS[:1]):
        await_paths(cluster, owner.server, 1)
        cluster.expect_same_instance(owner)


def late_path(cluster: Cluster, owner: Record) -> None:
    """A server takes over with one path. The other returns, multipathd restarts, and then the first path fails."""
    successor = cluster.other(owner.server)
    with cluster.storage.cut_paths(successor, PORTS[1:]):
        await_paths(cluster, successor, 1)
        owner = cluster.move(owner)
    with undisturbed(cluster, owner):
        await_paths(cluster, successor, 2)
        cluster.servers[successor].run("systemctl restart multipathd")
    path_loss(cluster, owner)


def late_session(cluster: Cluster, owner: Record) -> None:
    """A server takes over with one session, and then logs in with the other."""
    server, session = cluster.servers[cluster.other(owner.server)], cluster.storage.session(PORTS[1])
    server.run(f"{session} --logout")
    await_paths(cluster, server.name, 1)
    with undisturbed(cluster, cluster.move(owner)):
        server.run(f"{session} --login")


def new_session(cluster: Cluster, owner: Record) -> None:
    """The owner logs out of one path, and logs in again with a new session."""
    server, session = cluster.servers[owner.server], cluster.storage.session(PORTS[0])
    with undisturbed(cluster, owner):
        server.run(f"{session} --logout")
        await_paths(cluster, owner.server, 1)
        server.run(f"{session} --login")


def standby_path(cluster: Cluster, owner: Record) -> None:
    """One controller is in standby when the owner loses its power, and later becomes active."""
    with cluster.storage.standby(PORTS[0]):
        await_paths(cluster, cluster.other(owner.server), 1)
        cluster.expect_same_instance(owner)
        power_loss(cluster, owner)
        owner = cluster.client.await_record("the successor serves", owner.token)
    with undisturbed(cluster, owner):
        await_paths(cluster, owner.server, 2)


def paused_path(cluster: Cluster, owner: Record) -> None:
    """A paused owner resumes after the takeover, and a path returns while multipathd still has that owner's key."""
    server, session = cluster.servers[owner.server], cluster.storage.session(PORTS[1])
    with cluster.hosts.cut((peer, owner.server) for peer in ADDRESSES if peer != owner.server):
        with cluster.storage.cut_paths(owner.server, PORTS[:1]):
            await_paths(cluster, owner.server, 1)
            with server.paused():
                successor = await_successor(cluster, owner)
        await_paths(cluster, owner.server, 2)
        server.run(f"{session} --logout")
        await_paths(cluster, owner.server, 1)
        server.run(f"{session} --login")
        await_paths(cluster, owner.server, 2)
        if not server.run("multipathd getprkey map shared").startswith(cluster.key(owner)):
            raise Failed("multipathd does not have the former owner's key, so the test proves nothing")
    # The successor would have removed and reported a registration.
    if cluster.key(owner) in cluster.keys(server.name) or "foreign key" in cluster.servers[successor.server].console():
        raise Failed("the former owner has registered again")
    cluster.expect_same_instance(successor)


PATH_FAULTS = (path_loss, late_path, late_session, new_session, standby_path, paused_path)
