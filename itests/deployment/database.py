"""Debian's PostgreSQL on two servers with a shared disk, and a third host. No cluster manager is set up here."""

import contextlib
import subprocess
from collections.abc import Iterator, Mapping
from pathlib import Path

from cables import CLIENT_NETWORK, ClientCable, DiskPath
from client import Client
from hosts import Hosts
from tasks import Failed, Tasks

ADDRESSES = {"server1": "192.0.2.1", "server2": "192.0.2.2", "witness": "192.0.2.3"}
SERVERS = ("server1", "server2")
WITNESS = "witness"
SERVICE_ADDRESS = "192.0.2.100"
CLIENT_ADDRESS = "192.0.2.200"
DEVICE = "/dev/sdb"
MOUNT_POINT = "/srv/db"
UNIT = "postgresql@15-main.service"
PROGRAMS = Path("/usr/lib/postgresql/15/bin")
WATCHDOG_SECONDS = 6
DISK_POLL_SECONDS = 0.01

# The hosts have the files of this machine, and no name server.
PREPARE_HOST = f"""
rm -rf /etc/corosync/authkey /etc/postgresql/15 /var/lib/postgresql/15 /var/log/postgresql/*
rm -f /var/lib/man-db/auto-update
sed -i 's/^hosts:.*/hosts: files/' /etc/nsswitch.conf
mkdir -p /etc/postgresql/15 {MOUNT_POINT}
"""

CREATE_DATABASE = f"""
mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 {DEVICE}
mount {DEVICE} {MOUNT_POINT}
pg_createcluster 15 main --datadir {MOUNT_POINT}/main --port 5432 --start-conf manual \\
    --pgoption listen_addresses='*' --pgoption ssl=off --pgoption max_wal_size=128MB
echo 'host all postgres samenet trust' >> /etc/postgresql/15/main/pg_hba.conf
echo 'CREATE TABLE numbers (number bigint PRIMARY KEY)' |
    runuser -u postgres -- {PROGRAMS}/postgres --single -D /etc/postgresql/15/main postgres
umount {MOUNT_POINT}
"""


def other_server(server: str) -> str:
    return SERVERS[1 - SERVERS.index(server)]


class Disk:
    """Observes the shared disk from outside the hosts."""

    def __init__(self, hosts: Hosts) -> None:
        self._hosts = hosts
        # The hosts on which a test mounts the disk for reading, which does not count as a second mount.
        self.readers: set[str] = set()
        loops = {host: Path((hosts.directory / f"{host}.loop").read_text().strip()) for host in hosts.names}
        # The kernel lists a superblock as long as it exists, even after a lazy unmount or in a private namespace.
        self._superblocks = {host: Path("/sys/fs/ext4", loop.name) for host, loop in loops.items()}

    def is_mounted(self, host: str) -> bool:
        return self._has_superblock(host) and (host not in self.readers or self._uses_journal(host))

    def is_reading(self, host: str) -> bool:
        return self._has_superblock(host) and not self._uses_journal(host)

    def _has_superblock(self, host: str) -> bool:
        return self._superblocks[host].exists() and not self._hosts.is_off(host)

    def _uses_journal(self, host: str) -> bool:
        return Path("/proc/fs/jbd2", f"{self._superblocks[host].name}-8").exists()

    def users(self) -> list[str]:
        return [host for host in self._superblocks if self.is_mounted(host)]

    def watch(self) -> None:
        """Runs until the tasks stop, and fails when two hosts have the file system mounted."""
        tasks = self._hosts.tasks
        previous: list[str] = []
        while True:
            users = self.users()
            # One pass is not atomic, so it could see a host before a move and another host after it.
            if len(users) > 1 and self.is_mounted(users[0]):
                raise Failed(f"the disk is mounted twice, on {' and '.join(users)}")
            if users != previous:
                tasks.log(f"  the disk is mounted on {' and '.join(users) or 'no host'}")
                previous = users
            tasks.sleep(DISK_POLL_SECONDS)

    def check_file_system(self) -> None:
        self._hosts.tasks.until("the disk is unmounted", lambda: not self.users())
        command = ["e2fsck", "-f", "-n", str(self._hosts.directory / "disk")]
        result = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        # With -n, some findings leave the status at 0.
        if result.returncode != 0 or "? no" in result.stdout:
            raise Failed(f"e2fsck found errors, and exited with status {result.returncode}:\n{result.stdout}")


class Database:
    def __init__(self, hosts: Hosts, paths: Mapping[str, DiskPath]) -> None:
        """With paths to the disk, the servers also get a separate network for the clients."""
        self.paths = paths
        self.cables = {server: ClientCable(hosts, server) for server in paths}
        self.address = f"{CLIENT_NETWORK}.100" if paths else SERVICE_ADDRESS
        self.hosts = hosts
        self.tasks = hosts.tasks
        self.disk = Disk(hosts)
        self.client = Client(hosts, self.address)

    def create(self) -> None:
        """Creates the database, and leaves it stopped and unmounted. The client and the disk's observer start."""
        hosts = self.hosts
        for host in hosts.names:
            hosts.run(host, PREPARE_HOST)
        hosts.run(SERVERS[0], CREATE_DATABASE)
        source, target = (hosts.file(server, "/etc/postgresql/15") for server in SERVERS)
        subprocess.run(["cp", "-a", source / "main", target], check=True)
        for server in SERVERS:
            hosts.write(server, "/etc/postgresql/15/main/conf.d/name.conf", f"cluster_name = '{server}'\n")
        self.tasks.start(self.disk.watch)
        self.tasks.start(self.client.write_rows)


@contextlib.contextmanager
def booted_database(
    tasks: Tasks,
    logs: Path,
    watchdog_seconds: int = WATCHDOG_SECONDS,
    has_cables: bool = False,
    hardware: Mapping[str, str] | None = None,
) -> Iterator[Database]:
    """Boots the hosts and creates the database. Finally stops the tasks, saves the logs and removes the hosts."""
    if not (PROGRAMS / "postgres").exists():
        raise Failed("PostgreSQL is not installed (Debian package postgresql-15)")
    variables = {"BOOTED_DISK": DEVICE, "BOOTED_WATCHDOG": str(watchdog_seconds), **(hardware or {})}
    hosts = Hosts(tasks, ADDRESSES, variables)
    with contextlib.closing(hosts), contextlib.ExitStack() as stack:
        hosts.boot(CLIENT_ADDRESS)
        try:
            paths = {
                server: stack.enter_context(contextlib.closing(DiskPath(hosts, server, DEVICE)))
                for server in (SERVERS if has_cables else ())
            }
            database = Database(hosts, paths)
            database.create()
            yield database
        except Failed as failure:
            tasks.fail(str(failure))
            raise
        finally:
            tasks.stop()
            hosts.save_logs(logs)
            for server in SERVERS:
                for log in hosts.file(server, "/var/log/postgresql").glob("*.log"):
                    (logs / f"{server}-{log.name}").write_bytes(log.read_bytes())
