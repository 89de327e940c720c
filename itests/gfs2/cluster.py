"""Three guests that write to one GFS2, and the checks of their data."""

import os
import re
import subprocess
from collections.abc import Collection
from functools import partial
from pathlib import Path

from guest import Guest
from hosts import Hosts
from image import ADDRESSES, HOME, IMAGE, MOUNT_POINT, STATE
from power import PowerSwitch
from tasks import Failed

CAROUSEL = f"CAROUSEL_STATE={STATE} {HOME}/bin/carousel"
INSTALL_UNIT = f"cp -r {HOME}/systemd/* /etc/systemd/system; systemctl daemon-reload"
UNMOUNT = f"systemctl stop writer; umount {MOUNT_POINT}"
# A host that cannot reach a peer still completes some writes, whose locks that peer does not manage.
PROGRESS_RECORDS = 10

# The kernel can miss a fenced node's last changes to the counters for df, also under Corosync.
STALE_COUNTERS = re.compile(
    r"The statfs file is wrong:\s+(\w+ statfs values:\s+(\w+: +\d+ \(\w+\)\s+){3}){2}The statfs file was not fixed.\s*"
)

# udev, which does not run, would create the links.
PREPARE_KERNEL = f"""
modprobe -a dlm gfs2
mkdir /dev/misc
ln -s /dev/dlm* /dev/misc
mount -t hostfs -o /state/$(hostname) none {STATE}
"""


class Cluster:
    def __init__(self, hosts: Hosts, logs: Path) -> None:
        self.hosts = hosts
        self.tasks = hosts.tasks
        self.guests = {node: Guest(hosts, f"node{node}", ADDRESSES[node], logs, files_of=IMAGE) for node in ADDRESSES}
        self.power = PowerSwitch(hosts, self.guests)
        cpus = sorted(os.sched_getaffinity(0))
        for node, guest in self.guests.items():
            guest.storage = "shared"
            guest.cpu = cpus[node % len(cpus)]
            hosts.write(IMAGE, f"/state/{guest.name}/acknowledged", "")

    def close(self) -> None:
        for guest in self.guests.values():
            guest.power_off()

    def start_with_corosync(self) -> None:
        self.tasks.start(self.power.serve)
        for guest in self.guests.values():
            guest.boot()
        start = f"{PREPARE_KERNEL}systemctl start dlm"
        self.tasks.concurrently(partial(guest.run, start) for guest in self.guests.values())
        for node in self.guests:
            self._mount(node)
        self.await_writes(self.guests)

    def migrate(self, node: int) -> None:
        self.guests[node].run(f"{UNMOUNT}; systemctl stop dlm corosync")
        self.await_writes(self.guests.keys() - {node})
        self._join_with_carousel(node)

    def boot_fenced(self, node: int) -> None:
        self.guests[node].boot()
        self.power.suspects.clear()
        self.power.fenced.remove(node)
        self.guests[node].run(PREPARE_KERNEL)
        self._join_with_carousel(node)

    def _join_with_carousel(self, node: int) -> None:
        self.guests[node].run(f"{INSTALL_UNIT}; systemctl start dlm")
        program = self.guests[node].run("readlink /proc/$(systemctl show --value --property MainPID corosync)/exe")
        if not program.endswith("/java"):
            raise Failed(f"node {node} runs {program} instead of Carousel")
        self._mount(node)
        self.await_writes(self.guests)

    def _mount(self, node: int) -> None:
        guest = self.guests[node]

        def status() -> str:
            return guest.attempt("dlm_tool status").output

        self.tasks.until(
            f"dlm_controld on node {node} has all members",
            lambda: status().count(" M add ") == len(self.guests),
            poll_seconds=1,
            state=status,
        )
        guest.run(
            f"mount -t gfs2 -o noatime /dev/ubdb {MOUNT_POINT}\n"
            f"mkdir -p {MOUNT_POINT}/copies; touch {MOUNT_POINT}/ledger; systemctl start writer"
        )

    def _acknowledged(self, node: int) -> list[str]:
        text = self.hosts.file(IMAGE, f"/state/{self.guests[node].name}/acknowledged").read_text()
        # The last line may be incomplete.
        return text.split("\n")[:-1]

    def await_writes(self, nodes: Collection[int]) -> None:
        before = {node: len(self._acknowledged(node)) for node in nodes}

        def added() -> dict[int, int]:
            return {node: len(self._acknowledged(node)) - before[node] for node in nodes}

        self.tasks.until(
            f"each of the nodes {sorted(nodes)} has written {PROGRESS_RECORDS} records",
            lambda: min(added().values()) >= PROGRESS_RECORDS,
            state=added,
        )

    def check_data(self) -> None:
        """Checks that every node reads every acknowledged record, both in the ledger and in its own file."""
        self.tasks.concurrently(partial(guest.run, "systemctl stop writer") for guest in self.guests.values())
        records = [record for node in self.guests for record in self._acknowledged(node)]
        ledgers = set()
        for node, guest in self.guests.items():
            ledger = guest.run(f"cat {MOUNT_POINT}/ledger")
            copies = set(guest.run(f"cd {MOUNT_POINT}/copies; grep -r ''").splitlines())
            if lost := [record for record in records if not ledger.startswith(record, int(record.split("-")[0]))]:
                raise Failed(f"the ledger on node {node} lacks {lost}")
            if lost := [record for record in records if f"{record}:{record}" not in copies]:
                raise Failed(f"the files {lost} are missing or wrong on node {node}")
            ledgers.add(ledger)
        if len(ledgers) > 1:
            raise Failed("the nodes read different ledgers")
        self.tasks.log(f"  all nodes read all {len(records)} acknowledged records")

    def check_file_system(self) -> None:
        for guest in self.guests.values():
            guest.run(UNMOUNT)
        command = ["fsck.gfs2", "-n", str(self.hosts.directory / "disk")]
        result = subprocess.run(command, capture_output=True, text=True, check=False)
        if result.returncode != 0 and not STALE_COUNTERS.fullmatch(result.stderr):
            raise Failed(f"fsck.gfs2 exited with status {result.returncode}: {result.stdout}\n{result.stderr}")
