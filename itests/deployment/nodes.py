"""Sets Carousel up for the database, with the commands that an administrator would use."""

import re
import subprocess
from functools import partial
from pathlib import Path

from database import (
    ADDRESSES,
    DEVICE,
    MOUNT_POINT,
    PROGRAMS,
    SERVERS,
    UNIT,
    WATCHDOG_SECONDS,
    WITNESS,
    Database,
)
from hosts import Result
from judge import Judge, end_kill_warnings
from package import install

MOUNT_UNIT = "srv-db.mount"
CHECK = "carousel cluster status --check"
# A hung disk takes both times to fail over, so the test shortens them.
DISK_TIMEOUT_SECONDS = 10
STOP_TIMEOUT_SECONDS = 15

WATCHDOG = f"""
resources {{
    watchdog_device: /dev/watchdog
    watchdog_timeout: {WATCHDOG_SECONDS}
}}
"""

APPLICATION = f"""
sam {{
    application {{
        name: db
        unit: UNITS
        singleton: yes
        health: command {PROGRAMS}/pg_isready --quiet --host 127.0.0.1
        start_timeout: 120000
        stop_timeout: 60000
    }}
}}
maglev {{
    floating {{
        db {{
            addr: ADDRESS
            application: db
        }}
    }}
}}
"""


class Nodes:
    def __init__(self, database: Database, package: Path) -> None:
        self._database = database
        self._hosts = database.hosts
        self._tasks = database.tasks
        self._package = package
        version = subprocess.check_output(["dpkg-deb", "--field", package, "Version"], text=True)
        # Release 0.4.0 has neither chains nor witnesses. The test must fail with it.
        self._is_old = version.startswith("0.4.")
        self._probes_disks = not version.startswith(("0.4.", "0.5."))

    def set_up(self) -> None:
        """Returns when the client has committed a row."""
        hosts, first = self._hosts, SERVERS[0]
        self._tasks.concurrently(partial(self._prepare, host) for host in hosts.names)
        install(hosts, hosts.names, self._package)
        init = f"carousel cluster init --cluster-name database --address {ADDRESSES[first]}"
        tokens = re.findall(r"CRSL\S+", hosts.run(first, init))
        join = f"carousel cluster join {ADDRESSES[first]}"
        hosts.run(SERVERS[1], f"{join} {tokens[0]}")
        hosts.run(WITNESS, f"{join} {tokens[1]}" if self._is_old else f"{join} {tokens[1]} --witness")
        self._apply(WATCHDOG)
        # The watchdog's settings need a restart.
        self._tasks.concurrently(partial(hosts.run, host, "systemctl restart corosync") for host in hosts.names)
        self.await_no_fault()
        if self._is_old:
            self.insist(f"standby {WITNESS}")
        application = APPLICATION.replace("ADDRESS", self._database.address)
        if self._database.paths and self._probes_disks:
            timeouts = f"stop_timeout: {STOP_TIMEOUT_SECONDS}000\ndisk_timeout: {DISK_TIMEOUT_SECONDS}000"
            application = application.replace("stop_timeout: 60000", timeouts)
        self._apply(application.replace("UNITS", UNIT if self._is_old else f"{MOUNT_UNIT} {UNIT}"))
        self._database.client.await_commit("the database has started")
        self.await_no_fault()

    def _prepare(self, host: str) -> None:
        hosts = self._hosts
        if host in SERVERS:
            mount = f"[Mount]\nWhat={DEVICE}\nWhere={MOUNT_POINT}\nType=ext4\n"
            hosts.write(host, f"/etc/systemd/system/{MOUNT_UNIT}", mount)
            # Debian's unit has this dependency for its default directory. Any start of the unit now mounts the disk.
            hosts.write(host, f"/etc/systemd/system/{UNIT}.d/disk.conf", f"[Unit]\nRequiresMountsFor={MOUNT_POINT}\n")
        elif not self._is_old:
            hosts.run(host, "rm -r /lib/systemd/system/postgresql* /usr/lib/postgresql")

    def _apply(self, sections: str) -> None:
        first = SERVERS[0]
        current = self._hosts.file(first, "/etc/corosync/corosync.conf").read_text()
        self._hosts.write(first, "/root/new.conf", current + sections)
        self._hosts.run(first, "carousel cluster apply /root/new.conf")

    def attempt(self, host: str, arguments: str) -> Result:
        """Runs "carousel cluster", and logs the result."""
        result = self._hosts.attempt(host, f"carousel cluster {arguments}")
        self._tasks.log(f"  {host}: cluster {arguments}: status {result.status}: {' '.join(result.output.split())}")
        return result

    def insist(self, arguments: str) -> None:
        """Repeats "carousel cluster" on the servers in turn until it succeeds."""
        self._tasks.until(
            f'"cluster {arguments}" succeeds',
            lambda: any(self.attempt(server, arguments).status == 0 for server in SERVERS),
            poll_seconds=2,
        )

    def move(self, server: str) -> None:
        self._hosts.run(server, f"carousel cluster move db {server}")

    def check(self, host: str) -> Result:
        return self._hosts.attempt(host, CHECK)

    def await_report(self, host: str, pattern: str) -> None:
        self._tasks.until(
            f'{host} reports "{pattern}"',
            lambda: re.search(pattern, self.check(host).output),
            poll_seconds=1,
            state=lambda: self.check(host).output,
        )

    def await_no_fault(self) -> None:
        """Waits until all nodes have joined and the monitoring check is OK."""
        # This tool costs far less CPU time than the check.
        votes = partial(self._hosts.attempt, SERVERS[0], "corosync-quorumtool -s")
        self._tasks.until(
            "all nodes vote", lambda: re.search(rf"Total votes: +{len(ADDRESSES)}", votes().output), 0.5, state=votes
        )

        def check(arguments: str) -> Result:
            result = self._hosts.attempt(SERVERS[0], f"carousel cluster {arguments}")
            end_kill_warnings(result.output, self._hosts.attempt)
            return result

        Judge(self._tasks, check).await_ok()

    def judge(self, host: str) -> Judge:
        return Judge(self._tasks, lambda arguments: self._hosts.attempt(host, f"carousel cluster {arguments}"))
