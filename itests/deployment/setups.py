"""The keepalived.conf files of the comparison with keepalived, and the networks that they need."""

from dataclasses import dataclass
from pathlib import Path

SERVERS = ("server1", "server2")
HOST_NUMBERS = {"server1": 1, "server2": 2, "client": 50, "gateway": 254}
# Each network is a bridge, and has the name of the interface with which its hosts are attached.
OUTER, DIRECT, INNER, REMOTE = "eth0", "eth1", "eth2", "eth3"
SUBNETS = {OUTER: "192.0.2", DIRECT: "198.51.100", INNER: "10.0.0", REMOTE: "10.0.1"}
ROUTED_ADDRESS = "203.0.113.10"

SCRIPT_DIRECTORY = Path("/run/scripts")
# Both servers run the same scripts. The variables come from the daemon's environment.
SCRIPTS = {
    "check": 'test ! -e "$SERVER_DIRECTORY/failing"',
    "record-state": 'echo "$3" >> "$SERVER_DIRECTORY/states"',
    # This stands for a provider's API, which a server can call only while its network works.
    "route-to-me": 'test ! -e "$SERVER_DIRECTORY/offline" &&\n'
    f'    exec ip -n "$GATEWAY_NAMESPACE" route replace {ROUTED_ADDRESS} via "$SERVER_ADDRESS"',
}

CHECK = f"""\
vrrp_script service {{
    script {SCRIPT_DIRECTORY}/check
    interval 1
    timeout 20
    rise 1
    fall 1
}}
"""
TRACKING = f"""\
    track_script {{
        service
    }}
    notify {SCRIPT_DIRECTORY}/record-state
"""
SECOND_FAMILY = """\
    virtual_ipaddress_excluded {
        2001:db8::10/64
    }
"""
SYNC_GROUP = f"""\
vrrp_sync_group both {{
    group {{
        outer
        inner
    }}
{TRACKING}}}
"""
ROUTING = f"""\
    notify_master {SCRIPT_DIRECTORY}/route-to-me
    notify_master_rx_lower_pri {SCRIPT_DIRECTORY}/route-to-me
"""


def instance(name: str, interface: str, address: str, settings: str = "") -> str:
    """Without higher_prio_send_advert, keepalived can miss a merge, which would make it easier to match."""
    return f"""\
vrrp_instance {name} {{
    state BACKUP
    interface {interface}
    virtual_router_id 51
    priority PRIORITY
    higher_prio_send_advert true
    virtual_ipaddress {{
        {address}
    }}
{settings}}}
"""


@dataclass(frozen=True)
class SetUp:
    name: str
    template: str
    addresses: tuple[str, ...]
    # The networks that have a floating address.
    networks: tuple[str, ...] = (OUTER,)

    @property
    def is_routed(self) -> bool:
        return ROUTED_ADDRESS in self.addresses

    def keepalived_conf(self, server: str) -> str:
        return CHECK + self.template.replace("PRIORITY", "150" if server == SERVERS[0] else "100")

    def networks_of(self, host: str) -> tuple[str, ...]:
        if host in SERVERS:
            return (*self.networks, DIRECT)
        if host == "gateway":
            return (OUTER, REMOTE)
        return (REMOTE,) if self.is_routed else self.networks


SET_UPS = (
    SetUp("plain", instance("web", OUTER, "192.0.2.10/24", SECOND_FAMILY + TRACKING), ("192.0.2.10", "2001:db8::10")),
    SetUp(
        "group",
        SYNC_GROUP + instance("outer", OUTER, "192.0.2.10/24") + instance("inner", INNER, "10.0.0.10/24"),
        ("192.0.2.10", "10.0.0.10"),
        (OUTER, INNER),
    ),
    SetUp("cloud", instance("web", OUTER, f"{ROUTED_ADDRESS}/32", ROUTING + TRACKING), (ROUTED_ADDRESS,)),
)


def host_address(host: str, network: str) -> str:
    return f"{SUBNETS[network]}.{HOST_NUMBERS[host]}"


def peer_of(server: str) -> str:
    return SERVERS[1 - SERVERS.index(server)]


def install_scripts() -> None:
    SCRIPT_DIRECTORY.mkdir()
    for name, text in SCRIPTS.items():
        (SCRIPT_DIRECTORY / name).write_text(f"#!/bin/sh\n{text}\n")
        (SCRIPT_DIRECTORY / name).chmod(0o755)
