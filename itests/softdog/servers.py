"""A singleton with a shared disk on two servers and a witness. The first server is the guest."""

import shutil
import subprocess
from pathlib import Path

import package
from guest import Guest
from hosts import Hosts, Result
from tasks import Failed

ADDRESSES = {"guest": "10.78.0.1", "spare": "10.78.0.2", "witness": "10.78.0.3"}
WATCHDOG_SECONDS = 15
STOP_SECONDS = 3
DISK_SECONDS = 10
IS_SERVING = "systemctl is-active store"
LAST_STAGE = "the shutdown has killed all processes"

NODES = "".join(
    f"node {{\nname: {name}\nnodeid: {number}\nring0_addr: {address}\n"
    f"witness: {'yes' if name == 'witness' else 'no'}\n}}\n"
    for number, (name, address) in enumerate(ADDRESSES.items(), start=1)
)

FILES = {
    "/etc/corosync/corosync.conf": f"""
totem {{
version: 2
cluster_name: softdog
token: 6000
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
stop_timeout: {STOP_SECONDS * 1000}
disk_timeout: {DISK_SECONDS * 1000}
}}
}}
""",
    "/etc/systemd/system/srv-store.mount": "[Mount]\nWhat=/dev/sdb\nWhere=/srv/store\nType=ext4\n",
    "/etc/systemd/system/store.service": "[Service]\nExecStart=tail -f /dev/null\n",
    "/etc/nsswitch.conf": "passwd: files\ngroup: files\nhosts: files\n",
}


def install(hosts: Hosts, deb: Path) -> None:
    subprocess.check_call(["mkfs.ext4", "-q", hosts.directory / "disk"])
    for host in hosts.names:
        hosts.file(host, "/var/lib/man-db/auto-update").unlink(missing_ok=True)
    package.install(hosts, hosts.names, deb)
    for host in hosts.names:
        hosts.run(host, "systemctl disable --now corosync")
        for path, text in FILES.items():
            hosts.write(host, path, text)
        shutil.copy(Path(__file__).with_name("probe"), hosts.file(host, "/root/probe"))
        # A shutdown that hangs at its very end can only be ended by the watchdog.
        hook = "/usr/lib/systemd/system-shutdown/hang"
        hosts.write(host, hook, f"#!/bin/sh\necho {LAST_STAGE} > /dev/console\nexec sleep infinity\n")
        hosts.file(host, hook).chmod(0o755)


class Servers:
    def __init__(self, hosts: Hosts, guest: Guest) -> None:
        self.hosts = hosts
        self.guest = guest
        self.tasks = hosts.tasks
        self._records: list[str] = []
        self._spare_mount = Path("/sys/fs/ext4", Path((hosts.directory / "spare.loop").read_text().strip()).name)
        for host in ("spare", "witness"):
            hosts.run(host, "systemctl daemon-reload; systemctl start --no-block corosync")

    def cluster(self, arguments: str) -> Result:
        return self.hosts.attempt("spare", f"carousel cluster {arguments}")

    def command(self, arguments: str) -> None:
        self.tasks.until(
            f'"cluster {arguments}" succeeds',
            lambda: self.cluster(arguments).status == 0,
            poll_seconds=1,
            state=lambda: self.cluster("status").output,
        )

    def await_problem(self, text: str) -> None:
        self.tasks.until(f'the status shows "{text}"', lambda: text in self.cluster("status --check").output, 1)
        if self.cluster("status --check").status == 0:
            raise Failed(f'the check is OK despite "{text}"')

    def await_console(self, text: str) -> None:
        self.tasks.until(f'the guest logs "{text}"', lambda: text in self.guest.console())

    def start_guest(self) -> None:
        if not self.guest.is_on():
            self.guest.boot()
        self.guest.run("systemctl start corosync")

    def move_to_guest(self) -> None:
        self.start_guest()
        self.command("move store guest")
        self._check_records("guest")

    def _check_records(self, owner: str) -> None:
        """Syncs one more record, and expects those of all earlier owners."""
        self._records.append(f"{len(self._records)} from {owner}")
        script = f"cd /srv/store; mountpoint -q .; echo {self._records[-1]} >> records; sync records .; cat records"
        found = self.guest.run(script) if owner == "guest" else self.hosts.run(owner, script)
        if found.splitlines() != self._records:
            raise Failed(f"{owner} has the records {found.splitlines()}, expected {self._records}")

    def hang_disk(self) -> None:
        """Leaves a write pending, which would damage the file system if it arrived after a takeover."""
        self.guest.run("echo late > /srv/store/late; dmsetup suspend --nolockfs --noflush --noudevsync disk")

    def keep_disk_busy(self) -> None:
        """Uses a loop device, because the node would kill a process."""
        self.guest.run("truncate -s 1M /srv/store/image; losetup --find /srv/store/image")

    def expect_no_reset(self, seconds: float) -> None:
        if self.tasks.within(seconds, self.guest.was_reset):
            raise Failed("softdog has reset the guest")

    def expect_no_takeover(self) -> None:
        if self._spare_mount.exists():
            raise Failed("the spare has mounted the disk while the guest still had it")

    def expect_reset(self) -> None:
        self.tasks.until("softdog resets the guest", lambda: self._spare_mount.exists() or self.guest.was_reset())
        self.expect_no_takeover()
        self.tasks.log("  softdog has reset the guest")
        self.guest.boot()
        self.expect_takeover()

    def expect_takeover(self) -> None:
        self.tasks.until("the spare mounts the disk", self._spare_mount.exists)
        self.tasks.until("the spare serves", lambda: self.hosts.attempt("spare", IS_SERVING).status == 0)
        self._check_records("spare")

    def check_file_system(self) -> None:
        self.command("disable store")
        subprocess.check_call(["e2fsck", "-fn", self.hosts.directory / "disk"])
