"""The faults that leave a server in the ring, but unable to serve. A fault that is alone has its outcome checked."""

from functools import partial

from database import DEVICE, SERVERS, WATCHDOG_SECONDS, Database, other_server
from driver import Fault, Kind
from hosts import despite_probe
from nodes import DISK_TIMEOUT_SECONDS, STOP_TIMEOUT_SECONDS, Nodes
from tasks import Failed

SERVER = ("owner", "owner", "spare")
# The node's margin is 10 s. The rest allows for its probes.
RESET_SECONDS = DISK_TIMEOUT_SECONDS + STOP_TIMEOUT_SECONDS + WATCHDOG_SECONDS + 15
MOVE_SECONDS = 15


class CableFaults:
    def __init__(self, database: Database, nodes: Nodes) -> None:
        self._database = database
        self._hosts = database.hosts
        self._tasks = database.tasks
        self._client = database.client
        self._nodes = nodes

    def kinds(self) -> list[Kind]:
        disk = partial(Kind, roles=SERVER, max_seconds=RESET_SECONDS, group="disk")
        return [
            disk("hung-path", partial(self._one_path, "hangs"), weight=3),
            disk("failing-path", partial(self._one_path, "fails")),
            disk("hung-storage", partial(self._both_paths, "hangs"), weight=1),
            disk("failing-storage", partial(self._both_paths, "fails"), weight=1),
            Kind("client-cable", self._client_cable, SERVER, weight=3, max_seconds=MOVE_SECONDS, group="cable"),
            Kind("client-cables", self._client_cables, SERVER, weight=1, max_seconds=MOVE_SECONDS, group="cable"),
            Kind("mount-by-hand", self._mount_by_hand, ("spare",), group="disk"),
        ]

    def _await_service_without(self, fault: Fault) -> None:
        self._client.await_commit(f"the service works without {fault.host}", other_than=fault.host)

    def _one_path(self, state: str, fault: Fault) -> None:
        other = other_server(fault.host)
        resets = self._hosts.resets(other)
        self._database.paths[fault.host].set(state)
        if fault.is_alone:
            self._await_service_without(fault)
            self._nodes.await_report(other, "WARNING: .*lost redundancy")
            if self._hosts.resets(other) > resets:
                raise Failed(f"{other} was reset, although its path works")
        else:
            self._tasks.sleep(fault.seconds)
        self._database.paths[fault.host].set("works")

    def _both_paths(self, state: str, fault: Fault) -> None:
        """The victim's path returns last."""
        resets = sum(map(self._hosts.resets, SERVERS))
        for path in self._database.paths.values():
            path.set(state)
        if not fault.is_alone:
            self._tasks.sleep(fault.seconds)
        elif self._tasks.within(RESET_SECONDS, lambda: sum(map(self._hosts.resets, SERVERS)) > resets):
            raise Failed("a server was reset, although the other one could not take over")
        self._database.paths[other_server(fault.host)].set("works")
        if fault.is_alone:
            self._await_service_without(fault)
        self._database.paths[fault.host].set("works")

    def _client_cable(self, fault: Fault) -> None:
        with self._database.cables[fault.host].pulled(keeps_carrier=fault.choose((False, True))):
            self._tasks.sleep(fault.seconds)
            if fault.is_alone:
                self._await_service_without(fault)

    def _client_cables(self, fault: Fault) -> None:
        """The victim's cable returns last."""
        cables, disk = self._database.cables, self._database.disk
        owners = disk.users()
        with cables[fault.host].pulled(keeps_carrier=False):
            with cables[other_server(fault.host)].pulled(keeps_carrier=False):
                if not fault.is_alone:
                    self._tasks.sleep(fault.seconds)
                elif self._tasks.within(MOVE_SECONDS, lambda: disk.users() != owners):
                    raise Failed("the singleton has stopped, although no other server could serve its address")
            if fault.is_alone:
                self._await_service_without(fault)

    def _mount_by_hand(self, fault: Fault) -> None:
        """Mounts the disk next to the owner, without writing. Then forgets the mount of a repair."""
        self._database.disk.readers.add(fault.host)
        self._hosts.attempt(fault.host, despite_probe(f"mount -t ext4 -o ro,noload {DEVICE} /mnt"))
        self._tasks.sleep(fault.seconds)
        if fault.is_alone:
            self._nodes.await_report(other_server(fault.host), "CRITICAL: .*mounted on /mnt")
        self._hosts.attempt(fault.host, "umount /mnt")
        self._tasks.until("the reader is gone", lambda: not self._database.disk.is_reading(fault.host))
        self._database.disk.readers.remove(fault.host)
        if fault.is_alone:
            self._nodes.insist("disable db")
            # The disk's observer notices if the other server starts the singleton.
            self._hosts.run(fault.host, despite_probe(f"mount {DEVICE} /mnt") + "; ! carousel cluster enable db")
            self._nodes.await_report(other_server(fault.host), "CRITICAL: .*mounted on /mnt")
            self._hosts.run(fault.host, "umount /mnt")
