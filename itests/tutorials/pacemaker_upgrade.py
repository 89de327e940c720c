"""Upgrades a cluster with a hand-written file under Pacemaker, as docs/operating/upgrading.md describes.

The file has no failure_detection, so both releases have Corosync's timing.
"""

import json
import os
import time

from machines import ADDRESSES, SERVICE_ADDRESS, Machines
from page import Step
from previous import PREVIOUS_VERSION
from shell import Shell, expect
from traffic import Traffic
from upgrade import RUNNING_VERSION, UPGRADE, await_all_votes, install_previous_release

ROLLBACK = f"apt install --allow-downgrades carousel='{PREVIOUS_VERSION}*'"
KEY_BYTES = 256

NODES = "".join(
    f"node {{\nname: {name}\nnodeid: {number}\nring0_addr: {address}\n}}\n"
    for number, (name, address) in enumerate(ADDRESSES.items(), start=1)
)

CONFIGURATION = f"""
totem {{
version: 2
cluster_name: upgrade
transport: knet
crypto_cipher: aes256
crypto_hash: sha256
}}
quorum {{
provider: corosync_votequorum
}}
nodelist {{
{NODES}}}
logging {{
to_syslog: yes
}}
"""

# The containers have no fence device. An unclean loss of a node, which would be fenced, is found in the journal.
CREATE_RESOURCE = f"""
pcs property set stonith-enabled=false
pcs resource create address ocf:heartbeat:IPaddr2 ip={SERVICE_ADDRESS} cidr_netmask=24 nic=eth0
"""
UNCLEAN_LOSS = "A processor failed|Failed to receive the leave message|is unclean|stonith/shutdown of .* not matched"


def start_cluster(machines: Machines) -> None:
    key = os.urandom(KEY_BYTES)
    for shell in machines.running():
        machines.hosts.file(shell.name, "/etc/corosync/authkey").write_bytes(key)
        shell.run("chmod 400 /etc/corosync/authkey; cat > /etc/corosync/corosync.conf", CONFIGURATION)
        shell.run("systemctl restart corosync; systemctl start pacemaker")
    await_pacemaker(machines)
    machines.running()[0].run(CREATE_RESOURCE)


def await_pacemaker(machines: Machines) -> None:
    online = f"Online: [ {' '.join(shell.name for shell in machines.running())} ]"
    for shell in machines.running():
        shell.await_output("crm_mon -1", lambda output: online in output and "with quorum" in output, online)


def await_owner(machines: Machines) -> Shell:
    machines.running()[0].run("crm_resource --wait")
    return machines.only_machine(f"ip -brief address | grep -F {SERVICE_ADDRESS}/")


def await_guarantee(machines: Machines, guarantee: str) -> None:
    expected = f'"guarantee": "{guarantee}"'
    for shell in machines.running():
        shell.await_output("carousel doctor --json", lambda output: expected in output, expected)


def replace_package(machines: Machines, shell: Shell, command: str) -> None:
    """Runs the command under traffic, and waits until Pacemaker has the node again."""
    is_upgrade = command == UPGRADE
    traffic = machines.traffic = Traffic(machines.hosts, f"{shell.name}-{'upgrade' if is_upgrade else 'rollback'}")
    traffic.start(machines.running())
    shell.run(command)
    expect((shell.run(RUNNING_VERSION).strip() != PREVIOUS_VERSION) == is_upgrade, f"{shell.name} has not restarted")
    for each in machines.running():
        await_all_votes(each)
    traffic.check_after_stop_of(machines.running().index(shell) + 1)
    traffic.close()
    await_pacemaker(machines)


def resource_actions(machines: Machines) -> list[tuple[str, str]]:
    """Returns each request to start the address and each completed stop, with its node, in the order of time."""
    events = []
    for shell in machines.running():
        for line in shell.run("journalctl --unit pacemaker --output json").splitlines():
            entry = json.loads(line)
            for text, action in (("Requesting local execution of start", "start"), ("Result of stop", "stop")):
                if f"{text} operation for address" in entry["MESSAGE"]:
                    events.append((int(entry["__REALTIME_TIMESTAMP"]), action, shell.name))
    return [(action, name) for _, action, name in sorted(events)]


def check_one_owner_at_a_time(machines: Machines) -> None:
    actions = resource_actions(machines)
    owners = [name for action, name in actions if action == "start"]
    expected = [(action, name) for name in owners for action in ("start", "stop")][:-1]
    expect(len(owners) > 1 and actions == expected, f"the address must move, and stop before each start: {actions}")


def unclean_losses(machines: Machines, since_epoch_seconds: int) -> str:
    search = f"journalctl --since @{since_epoch_seconds} | grep -E -i '{UNCLEAN_LOSS}'"
    return "".join(shell.attempt(search).stdout for shell in machines.running())


def upgrade_under_pacemaker(machines: Machines, steps: list[Step]) -> None:
    install_previous_release(machines, steps)
    start_cluster(machines)
    await_guarantee(machines, "timeouts")
    # While the cluster forms, Pacemaker calls each node unclean that it has not seen yet.
    formed_epoch_seconds = int(time.time())

    # In maintenance mode, the address stays in place while its node is upgraded.
    first = await_owner(machines)
    first.run("pcs property set maintenance-mode=true")
    replace_package(machines, first, UPGRADE)
    first.run("crm_resource --wait; pcs property set maintenance-mode=false")
    await_owner(machines)
    expect(resource_actions(machines) == [("start", first.name)], "the address has restarted in maintenance mode")
    await_guarantee(machines, "timeouts")

    for shell in machines.running():
        if shell is not first:
            replace_package(machines, shell, UPGRADE)
    rolled_back = await_owner(machines)
    replace_package(machines, rolled_back, ROLLBACK)
    await_guarantee(machines, "timeouts")
    owner = await_owner(machines)
    check_one_owner_at_a_time(machines)
    losses = unclean_losses(machines, formed_epoch_seconds)
    expect(not losses, f"a node has left uncleanly:\n{losses}")

    machines.power_off(owner.name)
    await_pacemaker(machines)
    await_owner(machines)
    losses = unclean_losses(machines, formed_epoch_seconds)
    expect(bool(losses), "the search of the journals has missed the power loss")
