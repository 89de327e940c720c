"""Sets Corosync, Pacemaker and diskless sbd up for the database. Their timeouts are the defaults."""

import os
import re
from functools import partial

from database import ADDRESSES, DEVICE, MOUNT_POINT, SERVERS, SERVICE_ADDRESS, UNIT, WATCHDOG_SECONDS, WITNESS, Database

NODES = "".join(
    f"node {{\nname: {name}\nnodeid: {number}\nring0_addr: {address}\n}}\n"
    for number, (name, address) in enumerate(ADDRESSES.items(), start=1)
)

COROSYNC = f"""
totem {{
version: 2
cluster_name: database
crypto_cipher: aes256
crypto_hash: sha256
}}
quorum {{
provider: corosync_votequorum
}}
nodelist {{
{NODES}}}
"""

# -T keeps sbd from setting the timeout that the emulated watchdog already has.
SBD = f"""
SBD_WATCHDOG_TIMEOUT={WATCHDOG_SECONDS}
SBD_MOVE_TO_ROOT_CGROUP=no
SBD_OPTS=-T
"""

# Pacemaker waits for twice the watchdog's timeout, as the manual of sbd advises.
SBD_FENCING = f"property stonith-enabled=true stonith-watchdog-timeout={2 * WATCHDOG_SECONDS}"

SCSI_FENCING = f"""
primitive fence stonith:fence_scsi params devices={DEVICE} pcmk_host_list="{" ".join(SERVERS)}" meta provides=unfencing
location no-fence-on-witness fence resource-discovery=never -inf: {WITNESS}
property stonith-enabled=true
"""

RESOURCES = f"""
rsc_defaults resource-stickiness=100
primitive disk Filesystem params device={DEVICE} directory={MOUNT_POINT} fstype=ext4 op monitor interval=20s
primitive postgresql systemd:{UNIT.removesuffix(".service")} op monitor interval=60s
primitive address IPaddr2 params ip={SERVICE_ADDRESS} cidr_netmask=24 op monitor interval=10s
group db disk postgresql address
location not-on-witness db resource-discovery=never -inf: {WITNESS}
"""


class Pacemaker:
    def __init__(self, database: Database, uses_sbd: bool = True) -> None:
        self._uses_sbd = uses_sbd
        self._database = database
        self._hosts = database.hosts

    def set_up(self) -> None:
        """Returns when the client has committed a row."""
        hosts, key = self._hosts, os.urandom(256)
        for host in hosts.names:
            hosts.file(host, "/etc/corosync/authkey").write_bytes(key)
            hosts.write(host, "/etc/corosync/corosync.conf", COROSYNC)
            hosts.write(host, "/etc/default/sbd", hosts.file(host, "/etc/default/sbd").read_text() + SBD)
            # The agent Filesystem requires this program, although a container can load no module.
            hosts.run(host, "command -v modprobe || ln -s /bin/false /usr/sbin/modprobe")
        start = f"systemctl enable corosync pacemaker {'sbd' if self._uses_sbd else ''}; systemctl start pacemaker"
        hosts.tasks.concurrently(partial(hosts.run, host, start) for host in hosts.names)
        self.await_no_fault()
        self.configure((SBD_FENCING if self._uses_sbd else "property stonith-enabled=false") + RESOURCES)
        self._database.client.await_commit("Pacemaker has started the database")

    def configure(self, commands: str) -> None:
        self._hosts.write(WITNESS, "/root/resources", commands)
        self._hosts.run(WITNESS, "crm --force configure load update /root/resources")

    def move(self, server: str) -> None:
        self._hosts.run(server, f"crm_resource --resource db --move --node {server}")
        self._hosts.run(server, "crm_resource --wait; crm_resource --resource db --clear")

    def await_no_fault(self) -> None:
        def are_online() -> bool:
            status = self._hosts.attempt(WITNESS, "crm_mon --output-as xml").output
            return len(re.findall(r'<node name=\S+ id=\S+ online="true"', status)) == len(ADDRESSES)

        self._hosts.tasks.until("all of Pacemaker's nodes are online", are_online, poll_seconds=1)
        self._hosts.run(WITNESS, "crm_resource --wait")
