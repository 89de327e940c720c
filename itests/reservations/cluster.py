"""A singleton on an iSCSI disk, on two servers with their own kernels and a witness in a container."""

import shutil
import subprocess
from functools import partial
from pathlib import Path

import package
from hosts import Hosts, Result, despite_probe
from iscsi import MULTIPATH_DEVICE, IscsiServers
from judge import end_kill_warnings
from records import Client, DataDamaged, Record
from stacks import DEFAULT_STACK, Stack
from tasks import Failed

SERVERS = {"server1": "10.79.0.1", "server2": "10.79.0.2"}
ADDRESSES = {**SERVERS, "witness": "10.79.0.3"}
TARGET_ADDRESS = "10.79.0.4"
CLIENT_ADDRESS = "10.79.0.9"
WATCHDOG_SECONDS = 15
# A successor with a reservation does not wait for this time. It lets a resumed server reconnect and try its writes.
RESERVED_WATCHDOG_SECONDS = 60
START_NODE = "systemctl start corosync"
EARLIER_OWNERS_FILE = "/run/carousel-sam/units/store.earlier"

NODES = "".join(
    f"node {{\nname: {name}\nnodeid: {number}\nring0_addr: {address}\n"
    f"witness: {'no' if name in SERVERS else 'yes'}\n}}\n"
    for number, (name, address) in enumerate(ADDRESSES.items(), start=1)
)

# The disk's timeout outlasts a path switch of iSCSI, which takes up to 15 s.
CONFIGURATION = f"""
totem {{
version: 2
cluster_name: reservations
token: 5000
}}
quorum {{
provider: corosync_votequorum
}}
nodelist {{
{NODES}}}
resources {{
watchdog_device: /dev/watchdog
watchdog_timeout: {WATCHDOG_SECONDS}
}}
sam {{
application {{
name: store
singleton: yes
unit: srv-store.mount store.service
stop_timeout: 3000
disk_timeout: 25000
disk_reservation: RESERVES
}}
}}
"""

FILES = {
    "/etc/systemd/system/srv-store.mount": f"[Mount]\nWhat={MULTIPATH_DEVICE}\nWhere=/srv/store\nType=ext4\n",
    "/etc/systemd/system/store.service": "[Service]\nExecStart=perl /root/recorder\n"
    "EnvironmentFile=-/run/carousel-sam/units/store.service.env\n",
    "/etc/nsswitch.conf": "passwd: files\ngroup: files\nhosts: files\n",
}


def install(hosts: Hosts, deb: Path, reserves: bool, stack: Stack = DEFAULT_STACK) -> None:
    configuration = CONFIGURATION.replace("RESERVES", "yes" if reserves else "no")
    if reserves and stack.path_count > 1:
        timeout = f"watchdog_timeout: {RESERVED_WATCHDOG_SECONDS}"
        configuration = configuration.replace(f"watchdog_timeout: {WATCHDOG_SECONDS}", timeout)
    if stack.has_volume:
        configuration = configuration.replace("unit: ", "unit: activate-volume.service ")
    else:
        subprocess.check_call([f"mkfs.{stack.file_system}", "-q", hosts.directory / "disk"])
    for host in hosts.names:
        hosts.file(host, "/var/lib/man-db/auto-update").unlink(missing_ok=True)
    package.install(hosts, hosts.names, deb)
    for host in hosts.names:
        hosts.run(host, "systemctl disable --now corosync")
        hosts.write(host, "/etc/corosync/corosync.conf", configuration)
    for host in SERVERS:
        for path, text in (FILES | stack.files()).items():
            hosts.write(host, path, text)
        shutil.copy(Path(__file__).with_name("recorder"), hosts.file(host, "/root/recorder"))


class Cluster:
    def __init__(self, hosts: Hosts, storage: IscsiServers, stack: Stack = DEFAULT_STACK) -> None:
        self.stack = stack
        self.hosts = hosts
        self.tasks = hosts.tasks
        self.storage = storage
        self.servers = storage.servers
        self.client = Client(hosts, SERVERS)

    def start(self) -> None:
        self.hosts.run("witness", START_NODE)
        for server in self.servers.values():
            server.start(START_NODE)
        self.tasks.start(self.client.run)

    def attempt(self, arguments: str) -> Result:
        return self.hosts.attempt("witness", f"carousel cluster {arguments}")

    def command(self, arguments: str) -> None:
        """Runs a command that a witness cannot."""
        server, script = self.servers["server1"], f"carousel cluster {arguments}"
        self.tasks.until(
            f'"{script}" succeeds',
            lambda: server.attempt(script).status == 0,
            poll_seconds=1,
            state=lambda: server.attempt(script).output,
        )

    def _status(self) -> str:
        return self.attempt("status").output

    def await_problem(self, text: str) -> None:
        self.tasks.until(f'the status shows "{text}"', lambda: text in self._status(), 1, state=self._status)

    def await_check(self, text: str) -> str:
        """Waits until the monitoring check fails with this text, and returns the status."""
        check = partial(self.attempt, "status --check")
        self.tasks.until(f'the check shows "{text}"', lambda: text in check().output, 1, state=check)
        return self._status()

    def key(self, owner: Record) -> str:
        return hex((1 << 62) + owner.token)

    def keys(self, name: str) -> str:
        """Returns the registered keys, as a server reads them."""
        query = f"sg_persist --no-inquiry --read-keys {self.stack.disk()}"
        # The first commands may only return a unit attention.
        return self.servers[name].run(f"{query} || {query} || {query}")

    def expect_same_instance(self, owner: Record) -> None:
        if self.client.await_record("the singleton serves").token != owner.token:
            raise Failed("the singleton has restarted")

    def move(self, owner: Record) -> Record:
        """Moves the singleton to the other server, and returns a record of that server."""
        self.command(f"move store {self.other(owner.server)}")
        return self.client.await_record("the singleton has moved", owner.token)

    def boot(self, name: str) -> None:
        self.storage.boot(name, START_NODE)

    def other(self, name: str) -> str:
        return next(each for each in SERVERS if each != name)

    def await_takeover(self, before: Record) -> Record:
        """Waits for the other server, and logs for how long no record was synced."""
        after = self.client.await_record(f"{self.other(before.server)} has taken over", before.token)
        if after.server == before.server:
            raise Failed(f"{before.server} has restarted the singleton instead of giving way")
        last = max(each.acknowledged for each in self.client.records if each.token == before.token)
        self.tasks.log(f"  {after.server} has taken over after {after.acknowledged - last:.1f} s")
        return after

    def recover(self) -> Record:
        """Boots the servers that the watchdog has reset, waits until there is no fault, and checks the records."""

        def is_healthy() -> bool:
            for name, server in self.servers.items():
                if server.was_reset() or not server.is_on():
                    self.tasks.log(f"  booting {name}")
                    self.boot(name)
            check = self.attempt("status --check")
            end_kill_warnings(check.output, lambda name, command: self.servers[name].attempt(command))
            return check.status == 0

        self.tasks.until("the cluster has recovered", is_healthy, 1, state=self._status)
        record = self.client.await_record("the singleton serves")
        count = len(self.client.records)
        # The read passes the owner's cache, which would hide a former owner's writes.
        content = self.servers[record.server].run("dd if=/srv/store/records iflag=direct bs=1M status=none")
        self.client.check(count, content)
        return record

    def await_earlier_owners(self, owner: Record) -> None:
        """Waits until a stop of this instance would remove its keys, by rule 5 of services/sam/spec/reservations.md.

        The nodes wait for the reset of a failed server even after it has booted again, and a pause extends that wait.
        """
        server, query = self.servers[owner.server], f"grep -s '^{owner.token} ' {EARLIER_OWNERS_FILE}"
        self.tasks.until(
            "all earlier owners count as released",
            # An instance without a reservation has no such state.
            lambda: server.attempt(f"! {query} || {query} | grep RELEASED").status == 0,
            poll_seconds=1,
            timeout_seconds=5 * RESERVED_WATCHDOG_SECONDS,
            state=lambda: server.attempt(query).output,
        )

    def check_disk(self) -> None:
        """Stops the singleton, and checks the records and the file system."""
        self.command("disable store")
        server, device = self.servers["server1"], self.stack.device()
        if self.stack.has_volume:
            server.run("vgchange --activate y")
        result = server.attempt(f"{self.stack.checker()} -n {device}")
        # With -n, some findings of e2fsck leave the status at 0.
        if result.status != 0 or "? no" in result.output:
            raise DataDamaged(f"the file system has errors:\n{result.output}")
        # A server that has not been the owner since its boot has no mount point.
        server.run(despite_probe(f"mount --mkdir -o ro {device} /srv/store"))
        content = server.run("cat /srv/store/records; umount /srv/store")
        self.client.check(len(self.client.records), content)
