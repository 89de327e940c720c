"""The requirements of a successor, and how each is broken."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from cluster import ADDRESSES, CAROUSEL, EDGE, NODE_IDS, NODES, OWNER, SERVER, mac_address
from kinds import Satellite, Service

# The manual promises that the evidence about a successor's host is at most 7 s old.
HOST_SECONDS = 10
# A fault of the network shows only after several checks or connection attempts have timed out.
NETWORK_SECONDS = 30
# The manual promises that a parent notices within 35 s that a satellite's firewall drops its packets.
SPARE_CONNECTION_SECONDS = 40

# Acts on one row's service and on the spares that the row breaks.
Step = Callable[[Service, Sequence[str]], object]


def nothing(service: Service, spares: Sequence[str]) -> None:
    pass


@dataclass(frozen=True)
class Fault:
    name: str
    cause: Step = nothing
    # How long the nodes may take to notice the fault. A command takes effect before it returns.
    detection_seconds: int = 0
    # Runs before the nodes start.
    configure: Step = nothing
    # Runs once the owner's stop has begun.
    complete: Step = nothing
    # Only a fault that concerns more than the row's own files, user and network needs a repair.
    repair: Step = nothing
    # Whether the administrator intends this state, so that the status must not report it.
    is_intended: bool = False


def on_spares(script: str) -> Step:
    """Runs a script on each spare. It can name the attributes of {service}."""
    return lambda service, spares: service.cluster.run_on(spares, script.format(service=service))


def on_owner(arguments: str) -> Step:
    """Runs a command of carousel for each spare, which it can name as {node} or {node_id}."""

    def run(service: Service, spares: Sequence[str]) -> None:
        for node in spares:
            service.cluster.hosts.run(OWNER, f"{CAROUSEL} {arguments.format(node=node, node_id=NODE_IDS[node])}")

    return run


def drop(table: str, hook: str, match: str) -> str:
    """Returns the command that adds a firewall rule."""
    chain = f"{table} {hook}"
    return (
        f"nft 'add table {table}; add chain {chain} {{ type filter hook {hook} priority 0; }};"
        f" add rule {chain} {match} drop'"
    )


def unplug(service: Service, spares: Sequence[str]) -> None:
    service.cluster.change_switch(*(f"link set {service.interface}-{node} down" for node in spares))


def block_remote_port(service: Service, spares: Sequence[str]) -> None:
    """Drops the packets on the further host, so that no spare can see the rule."""
    for node in spares:
        match = f"ip saddr {ADDRESSES[node]} tcp dport {service.other_port}"
        service.cluster.hosts.run(EDGE, drop(service.interface, "input", match))


def leave_one_spare(service: Service, spares: Sequence[str]) -> None:
    exclude(service, spares[1:])


def block_pool(service: Service, spares: Sequence[str]) -> None:
    """Blocks only the first spare, because a majority of failing checks would take the backend from the owner too."""
    match = f"iifname {service.interface} ether saddr {mac_address(spares[0])}"
    service.cluster.hosts.run(EDGE, drop(service.interface, "input", match))


def block_forwarding(service: Service, spares: Sequence[str]) -> None:
    for direction in ("saddr", "daddr"):
        service.cluster.run_on(spares, drop(service.interface, "forward", f"ip {direction} {service.address}"))


def add_required_check(service: Service, spares: Sequence[str]) -> None:
    service.require_remote_check(service.name)


def add_weighted_check(service: Service, spares: Sequence[str]) -> None:
    service.require_remote_check(service.name)
    service.add_keys(f"floating.{service.name}", f"weight.{service.name}: -50")


def add_other_address(service: Service, spares: Sequence[str]) -> None:
    other = f"{service.name}-other"
    service.add_keys(f"floating.{other}", f"addr: {service.network}.101", "preempt: yes", "priority.1: 200")
    service.require_remote_check(other)


def exclude(service: Service, spares: Sequence[str]) -> None:
    service.add_keys(f"floating.{service.name}", *(f"priority.{NODE_IDS[node]}: 0" for node in spares))


def exclude_without_program(service: Service, spares: Sequence[str]) -> None:
    exclude(service, spares)
    PROGRAM.cause(service, spares)


def replace_secret(service: Service, spares: Sequence[str]) -> None:
    service.cluster.write_secret(spares, Satellite.SECRET)
    service.cluster.hosts.run(OWNER, "corosync-cfgtool -R")


def block_parents(service: Service, spares: Sequence[str]) -> None:
    for node in spares:
        service.cluster.hosts.run(EDGE, drop("parents", "input", f"ip saddr {ADDRESSES[node]} tcp dport 5405"))


def admit_parents(service: Service, spares: Sequence[str]) -> None:
    service.cluster.hosts.run(EDGE, "nft 'add table parents; delete table parents'")


def add_slow_singleton(service: Service, spares: Sequence[str]) -> None:
    keys = (f"command: {SERVER} {service.other_port}", "singleton: yes", "stop_timeout: 300000")
    service.add_application(*keys, name=f"{service.name}-slow")


def begin_shutdown(service: Service, spares: Sequence[str]) -> None:
    (node,), hosts, port = spares, service.cluster.hosts, service.other_port
    hosts.run(OWNER, f"{CAROUSEL} cluster move {service.name}-slow {node}")
    service.cluster.tasks.until("the slow singleton listens", lambda: hosts.run(node, f"ss -Hlt sport = {port}"))
    hosts.run(node, f"touch /run/hold-{port}")
    service.cluster.begin_stop(node)
    service.cluster.tasks.until(
        f"{node} waits for its singleton", lambda: hosts.attempt(node, f"test -e /run/stopping-{port}").status == 0
    )


def finish_shutdown(service: Service, spares: Sequence[str]) -> None:
    service.cluster.run_on(NODES, f"rm -f /run/hold-{service.other_port}")
    service.cluster.run_on(spares, "systemctl stop corosync")


def missing(name: str, file: str) -> Fault:
    return Fault(name, on_spares(f"rm -r {{service.directory}}/{file}"), HOST_SECONDS)


NONE = Fault("healthy", is_intended=True)

PROGRAM = missing("program", "server")
DIRECTORY = missing("directory", "work")
HEALTH_PROGRAM = missing("health-program", "health")
HEALTH_INTERPRETER = missing("health-interpreter", "interpreter")
USER = Fault("user", on_spares("userdel {service.user}"), HOST_SECONDS)
STANDBY = Fault("standby", on_owner("cluster standby {node}"))
STOPPED = Fault("stopped", on_spares(f"{CAROUSEL} sam stop {{service.name}}"), HOST_SECONDS)
CANNOT_RESTART = Fault("program", on_spares("rm {service.directory}/server; fuser -k {service.port}/tcp"), HOST_SECONDS)

REDIS_PROGRAM = Fault(
    "program",
    on_spares("mv /usr/bin/redis-server /usr/bin/redis-server.absent"),
    HOST_SECONDS,
    repair=on_spares("mv /usr/bin/redis-server.absent /usr/bin/redis-server"),
)
REDIS_USER = Fault(
    "user",
    on_spares("usermod --login absent redis"),
    HOST_SECONDS,
    repair=on_spares("usermod --login redis absent"),
)
REDIS_MASKED = Fault(
    "masked",
    on_spares("systemctl mask redis-server.service"),
    HOST_SECONDS,
    repair=on_spares("systemctl unmask redis-server.service"),
)

INTERFACE = Fault("interface", on_spares("ip link delete {service.interface}"), HOST_SECONDS)
LINK = Fault("link", unplug, HOST_SECONDS)
CHECK = Fault("check", block_remote_port, NETWORK_SECONDS, configure=add_required_check)
WEIGHTED_CHECK = Fault("weighted-check", block_remote_port, NETWORK_SECONDS, configure=add_weighted_check)
UNRELATED_CHECK = Fault("unrelated-check", block_remote_port, NETWORK_SECONDS, configure=add_other_address)
EXCLUDED = Fault("priority-0", configure=exclude, is_intended=True)
EXCLUDED_WITHOUT_PROGRAM = Fault(
    "priority-0-no-program", nothing, HOST_SECONDS, exclude_without_program, is_intended=True
)

POOL_UNREACHABLE = Fault("pool", block_pool, NETWORK_SECONDS, configure=leave_one_spare)
FORWARD_FIREWALL = Fault("firewall", block_forwarding, NETWORK_SECONDS)
FORWARDING_OFF = Fault(
    "forwarding",
    on_spares("echo 0 > /proc/sys/net/ipv4/ip_forward"),
    HOST_SECONDS,
    repair=on_spares("echo 1 > /proc/sys/net/ipv4/ip_forward"),
)

JOIN_SECRET = Fault("secret", replace_secret, NETWORK_SECONDS)
SATELLITE_FIREWALL = Fault("firewall", block_parents, SPARE_CONNECTION_SECONDS, repair=admit_parents)
DRAINED = Fault("drained", on_owner("satellites drain {node_id}"))

SHUTTING_DOWN = Fault(
    "shutting-down", begin_shutdown, configure=add_slow_singleton, complete=finish_shutdown, repair=finish_shutdown
)
NODE_STOPPED = Fault("stopped", on_spares("systemctl stop corosync"))
