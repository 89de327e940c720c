"""The table of the features and their rows. Each generated item is named growth-NUMBER or growth.NUMBER."""

import json
import re
import time
import zipfile
from collections.abc import Callable
from pathlib import Path

from harness import satellites

from growthjobs import hosts
from growthjobs.hosts import Administered, Balancer, BootedNode, Managed, Notifier, Parent
from growthjobs.node import Node
from growthjobs.rows import (
    COMMAND,
    CONSOLE,
    JAVA,
    METRICS,
    NETWORK,
    NONE,
    C,
    Call,
    Feature,
    Row,
    absent,
    command,
    console,
    corosync_tool,
    count,
    java,
    library,
    metrics,
    overview,
    printed,
    tool,
)

ITEM = r"growth[-.]\d+"
CPG_CLIENT = r"stats\.ipcs\.service2\.\S+\.procname.*growth"
SATELLITE = r"crowd-\d+"
BACKENDS_PER_POOL = 10
FLOWS_PER_ADDRESS = 1000
# The default interval of the health checks.
REST_SECONDS = 2


def lines(size: int, line: Callable[[int], str]) -> str:
    return "".join(f"{line(number)}\n" for number in range(size))


def address(network: str, number: int) -> str:
    return f"{network}.{number // 250}.{number % 250 + 1}"


def configure(job: str, section: str, content: Callable[[int], str], check: Call) -> Row:
    return Row(COMMAND, job, lambda node, size: node.reload(f"{section} {{\n{content(size)}}}\n"), check)


def remove(listed: Call) -> Row:
    return Row(COMMAND, "remove by reload", lambda node, _: node.reload(""), absent(listed))


def rest(check: Call) -> Row:
    return Row(NONE, f"{REST_SECONDS} s at rest", lambda *_: time.sleep(REST_SECONDS), check)


def one_of(line: str, pattern: str) -> Call:
    """Confirms a change of exactly one item."""
    return lambda node, size: size if count(pattern, node.ask(line)) == 1 else 0


def applications(
    name: str, size: int, settings: Callable[[int], str], start: type[hosts.SingleNode | BootedNode]
) -> Feature:
    def content(size: int) -> str:
        return lines(size, lambda number: f"application {{\nname: growth-{number}\n{settings(number)}\n}}")

    rows = [
        configure("start by reload", "sam", content, RUNNING),
        rest(RUNNING),
        command("sam", ITEM),
        command("cluster status --json", ITEM),
        java("list", "listed applications", is_query=True),
        console("APPLICATIONS", rf'"name":"({ITEM})"'),
        *[overview(ITEM)] * (name == "singletons"),
        metrics(rf'^carousel_sam_running\{{application="({ITEM})"\}} 1'),
        Row(COMMAND, "stop one", lambda node, _: node.ask("sam stop growth-0"), one_of("sam", rf"^{ITEM} +stopped")),
        remove(printed("sam", ITEM)),
    ]
    return Feature(name, size, name, rows, start)


def pools(name: str, encapsulation: str, general: str) -> Feature:
    ready = printed("maglev", rf"({ITEM}) .* ready")

    def pool(number: int) -> str:
        backends = (address(hosts.BACKENDS, number * BACKENDS_PER_POOL + n) for n in range(BACKENDS_PER_POOL))
        return (
            f"vip.growth-{number}.addr: {address('198.18', number)}\nvip.growth-{number}.proto: udp\n"
            f"vip.growth-{number}.port: 53\npool.growth-{number}.encap: {encapsulation}\n"
            f"pool.growth-{number}.backends: {' '.join(backends)}"
        )

    def forward(node: Balancer, size: int) -> int:
        return node.forward([address("198.18", n) for n in range(size)], FLOWS_PER_ADDRESS) // FLOWS_PER_ADDRESS

    def forward_in_kernel(node: Balancer, size: int) -> int:
        """Packets that the XDP program forwards never reach the node's device."""
        before = node.run("cat", "/proc/net/dev").partition("maglev:")[2].split()[9]
        forwarded = forward(node, size)
        after = node.run("cat", "/proc/net/dev").partition("maglev:")[2].split()[9]
        return forwarded if int(after) - int(before) < FLOWS_PER_ADDRESS else 0

    first = address(hosts.BACKENDS, 0)
    rows = [
        configure("add by reload", "maglev", lambda size: general + lines(size, pool), ready),
        Row(
            NETWORK,
            f"{FLOWS_PER_ADDRESS} flows to each",
            forward_in_kernel if name == "xdp" else forward,
            is_query=True,
        ),
        command("maglev", ITEM),
        metrics(rf'^carousel_maglev_backend_up\{{.*pool="({ITEM})"'),
        Row(
            COMMAND,
            "drain one backend",
            lambda node, _: node.ask(f"maglev drain {first}"),
            one_of("maglev", ".*draining"),
        ),
        remove(printed("maglev", ITEM)),
    ]
    return Feature(name, 10, f"addresses with {BACKENDS_PER_POOL} backends each", rows, Balancer)


def checked_pool(size: int) -> str:
    return (
        f"tunnel.node1: {hosts.TUNNEL}\nvip.web.addr: 198.18.0.1\ncheck.web.port: 80\ncheck.web.via: backend\n"
    ) + lines(size, lambda number: f"pool.web.backend.growth-{number}.addr: {address(hosts.CHECKED_BACKENDS, number)}")


def floating_addresses(size: int) -> str:
    return lines(size, lambda number: f"floating.growth-{number}.addr: 10.77.0.{number + 10}")


def notify_gain(node: Notifier, size: int) -> int:
    node.reload(f"maglev {{\n{floating_addresses(size)}}}\n")
    return node.await_events("gained", size)


def notify_loss(node: Notifier, size: int) -> int:
    node.reload("")
    return node.await_events("lost", size)


def write_bundle(node: Node, number: int, version: int = 1) -> Path:
    jar = node.session.directory / f"growth.{number}.jar"
    manifest = f"Manifest-Version: 1.0\nBundle-ManifestVersion: 2\nBundle-SymbolicName: {jar.stem}\n"
    manifest += f"Bundle-Version: {version}.0.0\nImport-Package: carousel.api.cpg\n"
    with zipfile.ZipFile(jar, "w") as archive:
        archive.writestr("META-INF/MANIFEST.MF", manifest)
    return jar


def install_bundles(node: Node, size: int) -> None:
    node.ask("bundle:install " + " ".join(str(write_bundle(node, number)) for number in range(size)))
    on_all_bundles("start")(node, size)


def for_each(line: Callable[[Node, int], str]) -> Call:
    return lambda node, size: [node.ask(line(node, number)) for number in range(size)]


def apply_applications(node: Managed, size: int, last_seconds: str = "infinity") -> None:
    def application(number: int) -> str:
        seconds = last_seconds if number == size - 1 else "infinity"
        return f"application {{\nname: growth-{number}\ncommand: /bin/sleep {seconds}\n}}"

    node.apply(f"sam {{\n{lines(size, application)}}}\n")


def on_all_bundles(verb: str) -> Call:
    return lambda node, size: node.ask(f"bundle:{verb} " + " ".join(f"growth.{number}" for number in range(size)))


def back_up(node: Node, _: int) -> None:
    (node.state / "backup").unlink(missing_ok=True)
    node.ask(f"coordinator backup {node.state / 'backup'}")


def join_satellites(node: Parent, size: int) -> int:
    joined = node.swarm.ask("join", satellites.GROUP, size)[0]
    node.swarm.await_members(size)
    return joined


def broadcast(node: Parent, size: int) -> int:
    received = node.swarm.ask("bytes")[0]
    node.swarm.ask("flood", 100, 64, 100)
    node.swarm.await_bytes(received + 100 * 64, size)
    return size


def drain_parent(node: Parent, _: int) -> int:
    node.ask("satellites drain 3")
    node.swarm.await_parents([1, 2])
    node.swarm.await_spare_connections()
    node.ask("satellites resume 3")
    return sum(node.swarm.loads().values())


def scrape_connections(node: Node, _: int) -> int:
    """The C client also has one connection to cmap."""
    return round(float(re.findall(r"^corosync_ipc_connections (\S+)", node.scrape(), re.MULTILINE)[0])) - 1


def list_groups(node: Node, _: int) -> int:
    """The console lists the first 1,000 groups, and only counts the others."""
    listed = json.loads(node.query_console("GROUPS"))["data"]
    return count(ITEM, str(listed)) + int(listed["total"]) - len(listed["groups"])


def list_clients(node: Node, size: int) -> int:
    """The console adds up the connections of a process, each of which has made a request."""
    clients = json.loads(node.query_console("CLIENTS"))["data"]
    return min(size, sum(int(client["requests"]) for client in clients if client["name"] == "growth"))


def send_large(node: Node, size: int) -> int:
    return node.call_library("kilobytes", size)


ALIVE = printed("maglev", rf"({ITEM}).* alive")
FLOATING = tool("ip -o address show dev l0", r"inet 10\.77\.0\.\d{2,}")
ACTIVE_BUNDLES = printed("bundle:list", rf"(?i)^(?=.*active).*?({ITEM})")
MAP_SIZE = java("", "objects size").call
RUNNING = printed("sam", rf"^({ITEM}) +running")
TUNNEL = f"tunnel.node1: {hosts.TUNNEL}\n"

FEATURES = [
    Feature("keys", 10_000, "cmap keys", [
        library("set", "set"),
        library("get", "get", is_query=True),
        library("begin as many iterations", "peek", is_query=True),
        corosync_tool("corosync-cmapctl growth.", ITEM),
        command("cmapctl growth.", ITEM, "corosync-cmapctl growth."),
        library("delete", "delete"),
    ]),
    Feature("trackers", 1000, "cmap trackers", [
        library("add", "track"),
        library("set each tracked key", "notify"),
        library("delete with their keys", "untrack"),
    ]),
    Feature("clients", 100, "C clients, each in its own group", [
        library("connect and join", "join"),
        library("10 messages from each", "send", is_query=True),
        Row(C, "one message of as many kB", send_large, daemon=send_large, is_query=True),
        corosync_tool("corosync-cmapctl -m stats", CPG_CLIENT),
        corosync_tool("corosync-cpgtool", ITEM),
        command("cmapctl -m stats", CPG_CLIENT, "corosync-cmapctl -m stats"),
        command("cpg", ITEM, "corosync-cpgtool"),
        Row(CONSOLE, "groups", list_groups, is_query=True),
        Row(CONSOLE, "clients", list_clients, is_query=True),
        Row(METRICS, "scrape", scrape_connections, is_query=True),
        library("disconnect", "leave"),
    ]),
    Feature("quorum", 20, "calls of libquorum, libvotequorum and libcfg", [
        library("connect, query and disconnect", "ask"),
    ]),
    Feature("java-keys", 10_000, "cmap keys", [
        java("set", "keys set"),
        java("get", "keys get", is_query=True),
        java("list", "keys list", is_query=True),
        java("delete", "keys delete"),
    ]),
    Feature("java-trackers", 1000, "cmap trackers", [
        java("add", "keys track"),
        java("set each tracked key", "keys notify"),
        java("delete with their keys", "keys untrack"),
    ]),
    Feature("java-groups", 100, "process groups", [
        java("join", "groups join"),
        java("10 messages to each", "groups send", is_query=True),
        java("list", "groups list", is_query=True),
        java("leave", "groups leave", check=absent(printed("cpg", ITEM))),
    ]),
    # The default heap holds about 270,000 such entries.
    Feature("map", 25_000, "entries of 100 B", [
        java("put", "objects put"),
        java("get", "objects get", is_query=True),
        java("list", "objects list", is_query=True),
        java("a transaction for each", "objects transact"),
        Row(COMMAND, "backup", back_up, lambda node, size: min(size, (node.state / "backup").stat().st_size // 100)),
        Row(COMMAND, "restore", lambda node, _: node.ask(f"coordinator restore {node.state}/backup --force"), MAP_SIZE),
        java("restart", "objects restart"),
        java("remove", "objects remove"),
    ]),
    Feature("watches", 5000, "watched entries", [
        java("put", "objects put"),
        java("watch each", "objects watch"),
        java("expire, with events", "objects expire"),
    ]),
    Feature("locks", 1000, "locks", [
        java("acquire", "objects acquire"),
        java("list", "objects locks", is_query=True),
        command("coordinator locks", ITEM),
        java("release", "objects release"),
        java("as many requests for one", "objects queue"),
    ]),
    applications("applications", 10, lambda _: "command: /bin/sleep infinity", hosts.SingleNode),
    applications("singletons", 10, lambda _: "command: /bin/sleep infinity\nsingleton: yes", hosts.SingleNode),
    applications("units", 2, lambda number: f"unit: growth-{number}.service", BootedNode),
    Feature("floating", 20, "floating addresses", [
        configure("add by reload", "maglev", floating_addresses, FLOATING),
        rest(FLOATING),
        command("maglev", ITEM),
        java("list", "listed floating", is_query=True),
        console("BALANCER", ITEM),
        overview(ITEM),
        remove(FLOATING),
    ]),
    Feature("backends", 100, "backends with a TCP check in one pool", [
        configure("add by reload", "maglev", checked_pool, ALIVE),
        rest(ALIVE),
        command("maglev", ITEM),
        command("maglev flows", ITEM),
        java("list", "listed backends", is_query=True),
        console("BALANCER", ITEM),
        metrics(rf'^carousel_maglev_backend_up\{{.*backend="({ITEM})"'),
        remove(printed("maglev", ITEM)),
    ], Balancer),
    pools("gre", "gre", TUNNEL),
    pools("xdp", "gre", TUNNEL + "interfaces: lb0\n"),
    pools("nat", "nat", ""),
    Feature("bundles", 5, "bundles", [
        Row(COMMAND, "install and start", install_bundles, ACTIVE_BUNDLES),
        command("bundle:list", ITEM),
        Row(COMMAND, "uninstall", on_all_bundles("uninstall"), absent(printed("bundle:list", ITEM))),
    ]),
    Feature("deploy", 5, "bundles for all nodes", [
        Row(COMMAND, "deploy each", for_each(lambda node, n: f"deploy {write_bundle(node, n)}"), ACTIVE_BUNDLES),
        command("deploy", ITEM),
        Row(COMMAND, "update one", lambda node, _: node.ask(f"deploy {write_bundle(node, 0, 2)}"),
            one_of("deploy", rf"{ITEM} +2\.0\.0")),
        Row(COMMAND, "undeploy each", for_each(lambda _, n: f"undeploy growth.{n}"),
            absent(printed("bundle:list", ITEM))),
    ], Administered),
    Feature("managed", 10, "applications in the file of a managed cluster", [
        Row(COMMAND, "cluster apply: add all", apply_applications, RUNNING),
        command("cluster diff", ITEM),
        Row(COMMAND, "cluster apply: change one", lambda node, size: apply_applications(node, size, "1000d"),
            one_of("cmapctl sam.", r".*sleep 1000d")),
        Row(COMMAND, "cluster apply: remove all", lambda node, _: node.apply(""), absent(printed("sam", ITEM))),
    ], Managed),
    Feature("notifications", 20, "floating addresses, each with an event for a webhook and a command", [
        Row(COMMAND, "gain by reload", notify_gain),
        Row(COMMAND, "lose by reload", notify_loss),
    ], Notifier),
    Feature("satellites", 20, "satellites on three parents", [
        Row(NETWORK, "connect", Parent.connect),
        rest(printed("satellites", rf"({SATELLITE})\) parent")),
        command("satellites", SATELLITE),
        java("list", "listed satellites", is_query=True),
        console("SATELLITES", SATELLITE),
        metrics(rf'^carousel_satellite_parent\{{.*"({SATELLITE})"'),
        Row(JAVA, "join one group", join_satellites, faster_because="every member receives every join"),
        Row(JAVA, "100 messages to all", broadcast, is_query=True),
        Row(COMMAND, "drain a parent", drain_parent),
        Row(NETWORK, "disconnect", lambda node, _: node.disconnect(), absent(printed("satellites", r"\) parent")),
            faster_because="every member receives every leave"),
    ], Parent),
]  # fmt: skip
