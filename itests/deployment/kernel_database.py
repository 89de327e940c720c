"""The database on two servers with their own kernels and an iSCSI disk. It is set up in containers, which is faster."""

from pathlib import Path

from database import ADDRESSES, SERVERS, WITNESS, Database
from iscsi import IscsiServers
from nodes import CHECK, Nodes
from pacemaker import SCSI_FENCING, Pacemaker

KERNEL_SYSTEMS = (CAROUSEL, SBD, FENCE_SCSI) = ("Carousel reserving", "Pacemaker sbd", "Pacemaker fence_scsi")
TARGET_ADDRESS = "192.0.2.4"
# The default interval is also the timeout of a health check, and is too short for these slow hosts.
ADD_KEYS = (
    "sed 's/singleton: yes/&\\ndisk_reservation: yes\\ninterval: 20000/' /etc/corosync/corosync.conf"
    " | carousel cluster apply -"
)


class KernelDeployment:
    def __init__(self, database: Database, system: str, package: Path) -> None:
        self._database = database
        self._hosts = database.hosts
        self._system = system
        self._manager: Nodes | Pacemaker = (
            Nodes(database, package) if system == CAROUSEL else Pacemaker(database, uses_sbd=system == SBD)
        )
        self._storage: IscsiServers | None = None
        service = "corosync" if system == CAROUSEL else "pacemaker"
        self._start = f"systemd-tmpfiles --create --prefix=/run || true; systemctl start {service}"

    def set_up(self, logs: Path) -> None:
        logs.mkdir(parents=True, exist_ok=True)
        self._manager.set_up()
        self._database.client.be_patient()
        for server in reversed(SERVERS):
            # Softdog does not have the timeout of the containers' watchdog, so sbd has to set it.
            self._hosts.run(server, "systemctl stop pacemaker corosync; sed -i /^SBD_OPTS=-T/d /etc/default/sbd")
        addresses = {**{server: ADDRESSES[server] for server in SERVERS}, "target": TARGET_ADDRESS}
        self._storage = IscsiServers(self._hosts, addresses, logs, path_count=1)
        self._storage.start(self._start)
        self._await_service()
        if isinstance(self._manager, Nodes):
            self._storage.servers[SERVERS[0]].run(ADD_KEYS)
        elif self._system == FENCE_SCSI:
            self._manager.configure(SCSI_FENCING)
        self._await_service()

    def _await_service(self) -> None:
        if isinstance(self._manager, Pacemaker):
            self._manager.await_no_fault()
        else:
            self._hosts.tasks.until("there is no fault", lambda: self._hosts.attempt(WITNESS, CHECK).status == 0, 1)
        self._database.client.await_commit("the database works")

    def power_loss_seconds(self, settle_seconds: float) -> float:
        """Returns the outage, after the server has booted again."""
        assert self._storage
        client = self._database.client
        self._hosts.tasks.sleep(settle_seconds)
        owner = client.await_commit("the database works").server
        first_commit = len(client.commits) - 1
        self._storage.servers[owner].power_off()
        client.await_commit(f"the database has left {owner}", other_than=owner)
        seconds = client.longest_outage_seconds(first_commit)
        client.check_rows()
        self._storage.boot(owner, self._start)
        self._await_service()
        return seconds

    def close(self) -> None:
        if self._storage:
            self._storage.close()
