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
DISK_SETTINGS = "/sys/kernel/config/target/core/iblock_0/disk"
SECTOR_BYTES = 512
SERIAL = "12345678-1234-1234-1234-123456789012"

# The guest kernel has no handler for ALUA. There is no reservation_key, as the manual of release 0.6.0 required.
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

# The target keeps its settings and its reservations in /target, which outlasts its power losses. Its tools expect
# them in one of two directories, depending on their release.
START_TARGET = """
for module in configfs target_core_mod target_core_iblock iscsi_target_mod crc32c_generic; do
    busybox modprobe $module || true
done
mountpoint -q /sys/kernel/config || mount -t configfs configfs /sys/kernel/config
for directory in /etc/rtslib-fb-target /etc/target; do
    mkdir -p $directory
    mount -t hostfs -o /target none $directory
done
targetctl restore /etc/target/saveconfig.json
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
    disk = {"plugin": "block", "name": "disk", "dev": "/dev/dm-0", "wwn": SERIAL}
    return json.dumps({"storage_objects": [disk], "targets": [{"fabric": "iscsi", "wwn": TARGET, "tpgs": [group]}]})


def with_controllers(settings: str) -> str:
    """Gives each portal its own portal group and ALUA state, so that each path needs its own registration."""
    parsed = json.loads(settings)
    target, disk = parsed["targets"][0], parsed["storage_objects"][0]
    portals = [(group, portal) for group in target["tpgs"] for portal in group["portals"]]
    target["tpgs"], disk["alua_tpgs"] = [], []
    for tag, (group, portal) in enumerate(portals, start=1):
        luns = [lun | {"alua_tg_pt_gp_name": f"controller{tag}"} for lun in group["luns"]]
        target["tpgs"].append(group | {"tag": tag, "portals": [portal], "luns": luns})
        disk["alua_tpgs"].append({"name": f"controller{tag}", "tg_pt_gp_id": tag})
    return json.dumps(parsed)


class IscsiServers:
    def __init__(self, hosts: Hosts, addresses: Mapping[str, str], logs: Path, path_count: int) -> None:
        """Takes the addresses of the two servers and of "target". With one path, the disk is also /dev/sdb."""
        # The servers see this much of the hosts' disk.
        self.size_bytes = (hosts.directory / "disk").stat().st_size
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
        settings = with_controllers(target_settings(names, addresses["target"], self._ports))
        hosts.write(names[0], "/target/saveconfig.json", settings)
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
        self.target.run(f"dmsetup create disk --noudevsync --table '{self._table()}'\n{START_TARGET}")

    def _table(self) -> str:
        return f"0 {self.size_bytes // SECTOR_BYTES} linear /dev/ubdb 0"

    def enlarge(self, added_bytes: int) -> None:
        """Enlarges the disk. The servers notice that only at a rescan."""
        self.size_bytes += added_bytes
        self.target.run(f"dmsetup reload disk --table '{self._table()}'; dmsetup resume --noudevsync disk")

    @contextlib.contextmanager
    def standby(self, port: int) -> Iterator[None]:
        """Puts a controller into the ALUA state "standby", in which it neither reads nor writes."""
        state = f"{DISK_SETTINGS}/alua/controller{PORTS.index(port) + 1}/alua_access_state"
        self.target.run(f"echo 2 > {state}")
        yield
        self.target.run(f"echo 0 > {state}")

    def session(self, port: int) -> str:
        """Returns the beginning of a command for one session of a server."""
        return f"iscsiadm --mode node --targetname {TARGET} --portal {self.target.address}:{port}"

    def boot(self, name: str, script: str) -> None:
        """Boots a server, and runs the script when it has the disk."""
        is_multipath = len(self._ports) > 1
        server = self.servers[name]
        server.boot()
        server.run(
            "for module in crc32c_generic iscsi_tcp sd_mod dm-round-robin dm-mirror; do\n"
            "busybox modprobe $module || true; done\n"
            f"mkdir -p /run/lock; systemctl start systemd-udevd iscsid {'multipathd' if is_multipath else ''}\n"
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
