"""An administrator's ordinary work, and faults of the file system. faults.py describes the functions."""

import re

from cluster import START_NODE, Cluster
from hosts import despite_probe
from iscsi import PORTS
from records import Record
from stacks import VOLUME
from tasks import Failed

MIB = 1 << 20
PROBE_COUNT = 3
# systemd responds for at least half of the time, however slow the server is.
REEXEC = """while [ -e /run/reexec ]; do
    SECONDS=0
    systemctl daemon-reexec || true
    until systemctl show --property=Version > /dev/null 2>&1; do sleep 0.2; done
    sleep $((SECONDS + 2))
done"""
RESCAN = "for path in /sys/block/sd?; do echo 1 > $path/device/rescan; done; multipathd resize map shared"


def shutdown(cluster: Cluster, owner: Record) -> None:
    """The file system shuts down under a service that does not notice it."""
    server = cluster.servers[owner.server]
    server.run("systemctl kill --signal=STOP store.service; xfs_io -x -c 'shutdown -f' /srv/store")
    cluster.client.await_record("the singleton has restarted", owner.token)


def freeze(cluster: Cluster, owner: Record) -> None:
    """The file system is frozen for a snapshot, during several probes."""
    server = cluster.servers[owner.server]
    # A check has 3 s for three calls of systemctl. They are slow in User Mode Linux, and must not also wait for the
    # other processes on the guest's only CPU. The priority does not help a node that waits for the frozen file system.
    server.run("systemctl set-property --runtime corosync.service CPUWeight=10000")
    server.run("fsfreeze --freeze /srv/store")
    probes: set[str] = set()

    def has_probed() -> bool:
        probes.add(server.run("stat --format=%y /run/carousel-sam/units/srv-store.mount.probe.block"))
        return len(probes) > PROBE_COUNT

    cluster.tasks.until("the owner has probed the disk", has_probed, 1)
    check = cluster.attempt("status --check")
    server.run("fsfreeze --unfreeze /srv/store")
    server.run("systemctl set-property --runtime corosync.service CPUWeight=")
    if check.status != 0:
        raise Failed(f"a frozen file system is reported: {check.output}")
    cluster.expect_same_instance(owner)


def damage(cluster: Cluster, owner: Record) -> None:
    """The kernel marks ext4 as damaged, and the administrator repairs it."""
    server = cluster.servers[owner.server]
    server.run("for file in /sys/fs/ext4/*/trigger_fs_error; do echo test > $file; done")
    cluster.await_check("is marked as damaged")
    cluster.command("disable store")
    server.run(despite_probe(f"e2fsck -fy {cluster.stack.device()} || [ $? = 1 ]"))
    cluster.command("enable store")


def backup_loop(cluster: Cluster, owner: Record) -> None:
    """A move meets a backup that opens the disk again whenever one of its processes is killed."""
    server = cluster.servers[owner.server]
    loop = "while :; do tail -f /srv/store/records > /dev/null || sleep 0.02; done"
    server.run(f"systemd-run --unit=backup sh -c '{loop}'")
    cluster.tasks.until("the backup runs", lambda: server.attempt("pgrep -x tail").status == 0)
    server.run(f"carousel cluster move store {cluster.other(owner.server)}; systemctl stop backup")
    cluster.await_problem("kept its disk busy: tail in backup.service")


def loop_device(cluster: Cluster, owner: Record) -> None:
    """A move cannot unmount, because a loop device uses a file. The service starts again on its server."""
    server = cluster.servers[owner.server]
    loop = server.run("truncate --size=1M /srv/store/image; losetup --find --show /srv/store/image")
    result = server.attempt(f"carousel cluster move store {cluster.other(owner.server)}")
    if result.status == 0 or "its disk stayed in use" not in result.output:
        raise Failed(f"the move has not failed for the disk: {result.output}")
    cluster.expect_same_instance(owner)
    cluster.recover()
    server.run(f"losetup --detach {loop}")
    cluster.move(owner)


def reexec(cluster: Cluster, owner: Record) -> None:
    """Both servers re-execute systemd again and again during a move."""
    marks = {name: len(server.console()) for name, server in cluster.servers.items()}
    for server in cluster.servers.values():
        server.run("touch /run/reexec")
        server.start(REEXEC)
    result = cluster.servers[owner.server].attempt(f"carousel cluster move store {cluster.other(owner.server)}")
    for name, server in cluster.servers.items():
        server.run("rm /run/reexec")
        if failure := re.search(r"store (\(instance|cannot be started).*", server.console()[marks[name] :]):
            raise Failed(f"a start has failed on {name}: {failure[0]}")
    if result.status != 0:
        raise Failed(f"the move has failed: {result.output}")


def leftover(cluster: Cluster, owner: Record) -> None:
    """disk_reservation is removed while the owner is off. The command in the status clears that owner's reservation."""
    idle = cluster.servers[cluster.other(owner.server)]
    idle.run("systemctl stop corosync")
    cluster.servers[owner.server].power_off()
    idle.run(f"sed -i /disk_reservation/d /etc/corosync/corosync.conf; {START_NODE}")
    command = re.search(r"sg_persist --out.*--param-rk=1 /dev/\w+", cluster.await_check("is reserved with the key"))
    if not command:
        raise Failed("the status has no command that clears the reservation")
    idle.run(command[0])
    cluster.client.await_record("the singleton serves without a reservation", owner.token)
    idle.power_off()  # its next boot has the key again


def pvmove(cluster: Cluster, owner: Record) -> None:
    """The owner moves the volume's data while the idle server has it active, and then the singleton moves."""
    server, disk = cluster.servers[owner.server], cluster.stack.disk()
    cluster.servers[cluster.other(owner.server)].run("vgchange --activate y")
    cluster.await_check(f"The LVM logical volume {VOLUME}")
    extents = server.run(f"lvs --noheadings --options=seg_pe_ranges {VOLUME} 2> /dev/null").split()[0]
    server.run(f"pvmove --interval 1 --alloc anywhere {extents} {disk}")
    cluster.expect_same_instance(owner)
    cluster.move(owner)


def grow(cluster: Cluster, owner: Record) -> None:
    """The owner enlarges the disk and the volume. The idle server reports its old size until its own rescan."""
    cluster.storage.enlarge(64 * MIB)
    cluster.servers[owner.server].run(
        f"{RESCAN}; pvresize {cluster.stack.disk()}; lvextend --resizefs --size +8M {VOLUME}"
    )
    cluster.await_check("is smaller than its physical volume")
    cluster.servers[cluster.other(owner.server)].run(RESCAN)
    cluster.move(cluster.recover())


def idle_disk_loss(cluster: Cluster, owner: Record) -> None:
    """The idle server loses all its sessions, while it has no device for the volume."""
    server = cluster.servers[cluster.other(owner.server)]
    sessions = [cluster.storage.session(port) for port in PORTS[: cluster.stack.path_count]]
    server.run("; ".join(f"{session} --logout" for session in sessions))
    cluster.await_check(f"cannot read {VOLUME}")
    server.run("; ".join(f"{session} --login" for session in sessions))
    cluster.expect_same_instance(owner)


def cache(cluster: Cluster, owner: Record) -> None:
    """The owner adds a cache to the volume, which is not supported."""
    convert = "lvconvert --yes --config 'global/cache_check_executable=\"\"'"
    server = cluster.servers[owner.server]
    server.run(
        "busybox modprobe dm-cache-smq; lvcreate --yes --activate n --zero n --size 32M --name fast shop\n"
        f"{convert} --type cache --cachevol fast {VOLUME}"
    )
    cluster.await_check("uses an LVM cache")
    server.run(f"{convert} --uncache {VOLUME}")


FILE_SYSTEM_FAULTS = (shutdown, freeze, backup_loop, loop_device, reexec)
VOLUME_FAULTS = (pvmove, idle_disk_loss, cache, grow)
OTHER_FAULTS = (damage, leftover)
