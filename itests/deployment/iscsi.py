"""Gives two booted hosts their own kernels, which reach the hosts' disk through Linux's iSCSI target."""

import contextlib
import json
import os
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from guest import Guest, convert
from hosts import Hosts

PREFIX = "iqn.2027-01.test.carousel"
TARGET = f"{PREFIX}:disk"
PORTS = (3260, 3261)
MULTIPATH_DEVICE = "/dev/mapper/shared"
SERIAL = "12345678-1234-1234-1234-123456789012"

# The guest kernel has no handler for ALUA.
MULTIPATH = f"""
defaults {{
    find_multipaths no
}}
devices {{
    device {{
        vendor "LIO-ORG"
        product ".*"
        hardware_handler "0"
        no_path_retry queue
        path_grouping_policy multibus
        path_selector "round-robin 0"
    }}
}}
multipaths {{
    multipath {{
        wwid 36001405{SERIAL.replace("-", "")[:25]}
        alias shared
    }}
}}
"""

# The target keeps its settings and its reservations in this directory, which outlasts its power losses.
START_TARGET = """
for module in configfs target_core_mod target_core_iblock iscsi_target_mod crc32c_generic; do
    busybox modprobe $module || true
done
mountpoint -q /sys/kernel/config || mount -t configfs configfs /sys/kernel/config
mkdir -p /etc/rtslib-fb-target
mount -t hostfs -o /target none /etc/rtslib-fb-target
targetctl restore
"""


def target_settings(servers: Sequence[str], address: str, ports: Sequence[int]) -> str:
    group = {
        "tag": 1,
        "enable": True,
        "attributes": {"authentication": 0},
        "luns": [{"index": 0, "storage_object": "/backstores/block/disk"}],
        "portals": [{"ip_address": address, "port": port} for port in ports],
        "node_acls": [
            {"node_wwn": f"{PREFIX}:{name}", "mapped_luns": [{"index": 0, "tpg_lun": 0}]} for name in servers
        ],
    }
    disk = {"plugin": "block", "name": "disk", "dev": "/dev/ubdb", "wwn": SERIAL}
    return json.dumps({"storage_objects": [disk], "targets": [{"fabric": "iscsi", "wwn": TARGET, "tpgs": [group]}]})


class IscsiServers:
    def __init__(self, hosts: Hosts, addresses: Mapping[str, str], logs: Path, path_count: int) -> None:
        """Takes the addresses of the two servers and of "target". With one path, the disk is also /dev/sdb."""
        self._hosts = hosts
        self._ports = PORTS[:path_count]
        names = [name for name in addresses if name != "target"]
        for name in names:
            convert(hosts, name)
            hosts.write(name, "/etc/iscsi/initiatorname.iscsi", f"InitiatorName={PREFIX}:{name}\n")
            hosts.write(name, "/etc/multipath.conf", MULTIPATH)
            if path_count == 1:
                hosts.write(name, "/etc/udev/rules.d/99-disk.rules", 'KERNEL=="sda", SYMLINK+="sdb"\n')
        hosts.file(names[0], "/target/pr").mkdir(parents=True)
        hosts.write(names[0], "/target/saveconfig.json", target_settings(names, addresses["target"], self._ports))
        self.servers = {name: Guest(hosts, name, addresses[name], logs) for name in names}
        self.target = Guest(hosts, "target", addresses["target"], logs, files_of=names[0])
        self.target.storage = "target"
        cpus = sorted(os.sched_getaffinity(0))
        for number, server in enumerate(self.servers.values()):
            server.storage = "iscsi"
            server.cpu = cpus[-1 - number % len(cpus)]
            server.preload("uml-pause")
        # A kernel ends with the thread that has started it, so these threads live as long as this object.
        self._threads = ThreadPoolExecutor(len(names))

    def close(self) -> None:
        for guest in [*self.servers.values(), self.target]:
            guest.power_off()
        self._threads.shutdown()

    def start(self, script: str) -> None:
        """Boots the target and both servers, which then run the script."""
        self.restart_target()
        list(self._threads.map(lambda name: self.boot(name, script), self.servers))

    def restart_target(self) -> None:
        """Cuts the target's power, and boots it again."""
        self.target.boot()
        self.target.run(START_TARGET)

    def session(self, port: int) -> str:
        """Returns the beginning of a command for one session of a server."""
        return f"iscsiadm --mode node --targetname {TARGET} --portal {self.target.address}:{port}"

    def boot(self, name: str, script: str) -> None:
        """Boots a server, and runs the script when it has the disk."""
        is_multipath = len(self._ports) > 1
        server = self.servers[name]
        server.boot()
        server.run(
            "for module in crc32c_generic iscsi_tcp sd_mod dm-round-robin; do busybox modprobe $module || true; done\n"
            f"systemctl start systemd-udevd iscsid {'multipathd' if is_multipath else ''}\n"
            + "".join(f"{self.session(port)} --op new; {self.session(port)} --login\n" for port in self._ports)
        )
        is_ready = f"multipath -l | grep -c ' active .* running' | grep 2; test -b {MULTIPATH_DEVICE}"
        self._hosts.tasks.until(
            f"{name} has the disk", lambda: server.attempt(is_ready if is_multipath else "test -b /dev/sdb").status == 0
        )
        server.run(script)

    @contextlib.contextmanager
    def cut_paths(self, name: str, ports: Sequence[int]) -> Iterator[None]:
        """Makes the switch drop a server's packets for these ports of the target."""
        nft = ["ip", "netns", "exec", self._hosts.control("network", "switch"), "nft"]
        rule = f'iifname "{name}*" tcp dport {{ {", ".join(map(str, ports))} }} drop'
        subprocess.check_call(
            [*nft, f"table bridge paths {{ chain cuts {{ type filter hook forward priority 0; {rule}; }}; }}"]
        )
        yield
        subprocess.check_call([*nft, "delete table bridge paths"])
