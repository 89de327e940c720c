"""A ring of three parents, one process with all their satellites, and a NATS server with as many subscribers."""

import contextlib
import ipaddress
import json
import os
import re
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

from harness import builds, pauses, processes
from harness.cluster import Cluster
from harness.failure import Failure, await_true
from harness.shell import Shell
from harness.systems import System

MODULES = (builds.distribution_module("full"), builds.LOAD_MODULE, "itests/satellites")
PARENTS = (1, 2, 3)
# The namespace of the satellites and the subscribers. It is not in the nodelist.
RECEIVERS = 4
FIRST_ID = 1001
NETWORK = "10.99.0.0/16"
FIRST_ADDRESS = "10.99.0.1"
PORT = 5405
NATS_PORT = 4222
GROUP = "satellites"
BURST_GROUP = "burst"
TIMEOUT_SECONDS = 900
# Each poll costs the parents or the satellites work in proportion to the number of satellites.
POLL_SECONDS = 0.1
SPARES_POLL_SECONDS = 1


def install(tree: Path, home: Path) -> Path:
    """Installs the parents' distribution from a built source tree."""
    builds.install(builds.built_file(tree, f"{MODULES[0]}/target/node"), home, [builds.load_bundle(tree)])
    return home


def age_seconds(log_line: str) -> float:
    """Returns how long ago a line was logged, which must be less than a minute."""
    return (time.time() - float(log_line.split()[2].rpartition(":")[2])) % 60


class Parents(Cluster):
    """The nodes have the default token, and their configuration names the satellites."""

    def __init__(self, system: System, home: Path, directory: Path, satellites: int) -> None:
        super().__init__(system, len(PARENTS), home, directory)
        self.satellites = satellites
        self.join_secret = directory / "join-secret"
        self.running = list(PARENTS)
        self.shells: dict[int, Shell] = {}

    def up(self, sched_rr: str) -> None:
        self.create("aes256/sha256", sched_rr, "--nodes", RECEIVERS)
        self.join_secret.touch(0o600)
        self.join_secret.write_bytes(os.urandom(256))
        section = f"satellites {{\nsecretfile: {self.join_secret}\n"
        section += f"crowd {{\nnodeid: {FIRST_ID}\naddress: {FIRST_ADDRESS}\ncount: {self.satellites}\n"
        for node in PARENTS:
            path = self._configuration(node)
            text = re.sub(rf"\tnode \{{\s+name: node{RECEIVERS}.*?\}}\n", "", path.read_text(), flags=re.DOTALL)
            # The earlier releases have no limit, and only warn about this key.
            text = text.replace("totem {\n", f"totem {{\n\tlarge_groups: {GROUP}, {BURST_GROUP}\n", 1)
            path.write_text(text + section + "}\n}\n")
            processes.run(self.command(node, "ip", "route", "add", NETWORK, "via", self.address(RECEIVERS)))
        processes.run(self.command(RECEIVERS, "ip", "route", "add", "local", NETWORK, "dev", "lo"))
        self.start(PARENTS, pauses.JAVA_OPTIONS)
        self.await_ring()
        self.shells = {node: Shell(self.state_directory(node)) for node in PARENTS}

    def close(self) -> None:
        for shell in self.shells.values():
            shell.close()
        super().close()

    def address(self, node: int) -> str:
        return self._setting(rf"name: node{node}\s.*?ring0_addr")

    def cluster_name(self) -> str:
        return self._setting("cluster_name")

    def has_spare_connections(self) -> bool:
        counts = [json.loads(self.shells[node].ask("carousel:satellites spares --json")) for node in self.running]
        return bool(sum(count["ready"] for count in counts) == self.satellites)

    def ring_changes(self, node: int) -> list[str]:
        """Returns the node's log lines about new rings."""
        return [line for line in self.log(node).splitlines() if "A new membership" in line]

    @contextlib.contextmanager
    def slow_link(self, node: int, megabits_per_second: int) -> Iterator[None]:
        """Limits the rate from a parent to its last satellite during the block."""
        listed = self.shells[node].ask("carousel:satellites")
        satellite_id = int(re.findall(rf"^(\d+) \S+ parent {node}\b", listed, re.MULTILINE)[-1])
        address = ipaddress.ip_address(FIRST_ADDRESS) + satellite_id - FIRST_ID

        def tc(arguments: str) -> None:
            processes.run(self.command(node, "tc", *arguments.split()))

        tc("qdisc add dev l0 root handle 1: htb")
        tc(f"class add dev l0 parent 1: classid 1:1 htb rate {megabits_per_second}mbit")
        tc(f"filter add dev l0 parent 1: protocol ip u32 match ip dst {address} flowid 1:1")
        yield
        tc("qdisc del dev l0 root")

    def _configuration(self, node: int) -> Path:
        return self.namespaces.node_directory(node) / "etc/corosync.conf"

    def _setting(self, pattern: str) -> str:
        return str(re.findall(pattern + r": (\S+)", self._configuration(RECEIVERS).read_text(), re.DOTALL)[0])


class Receivers:
    """A Java process with many receivers. It responds to each command with one line."""

    def __init__(self, process: subprocess.Popen[str]) -> None:
        self.pid = process.pid
        self._process = process
        self._response()

    def ask(self, *words: object) -> list[int]:
        """Returns the numbers of the response. Any other response is an error message."""
        print(*words, file=self._process.stdin, flush=True)
        response = self._response()
        if not re.fullmatch(r"[\d: ]+", response):
            raise Failure(response)
        return list(map(int, re.findall(r"\d+", response)))

    def _response(self) -> str:
        line = self._process.stdout.readline() if self._process.stdout else ""
        if not line:
            raise Failure("the process of the receivers has exited")
        return line.strip()


class Swarm(Receivers):
    """All satellites. They have the product's classes, but share one event loop."""

    def __init__(self, process: subprocess.Popen[str], parents: Parents) -> None:
        super().__init__(process)
        self._parents = parents

    def loads(self) -> dict[int, int]:
        """Returns the number of satellites by parent. Those without a parent count for node 0."""
        numbers = self.ask("parents")
        return dict(zip(numbers[::2], numbers[1::2], strict=True))

    def await_parents(self, nodes: Iterable[int]) -> None:
        allowed = set(nodes)
        self.await_condition(f"all satellites have a parent among {allowed}", lambda: set(self.loads()) <= allowed)

    def await_even_loads(self) -> None:
        def is_even() -> bool:
            loads = self.loads()
            return set(loads) == set(self._parents.running) and max(loads.values()) - min(loads.values()) <= 1

        self.await_condition("the parents' loads are even", is_even)

    def await_spare_connections(self) -> None:
        description = "all satellites have a spare connection"
        self.await_condition(description, self._parents.has_spare_connections, SPARES_POLL_SECONDS)

    def await_members(self, members: int) -> None:
        self.await_condition(f"all members see {members} members", lambda: self.ask("members") == [members, members])

    def await_bytes(self, total_bytes: int, members: int) -> None:
        """Waits until each member has received this much. Fails as soon as the group has lost a member."""

        def has_arrived() -> bool:
            if self.ask("members") != [members, members]:
                logs = "".join(map(self._parents.log, self._parents.running)).splitlines()
                causes = [line for line in logs if "disconnected" in line]
                raise Failure("\n".join(["a satellite has left the group", *causes]))
            return self.ask("bytes") == [total_bytes, total_bytes]

        self.await_condition(f"all members have received {total_bytes} bytes", has_arrived)

    def await_condition(
        self, description: str, condition: Callable[[], bool], poll_seconds: float = POLL_SECONDS
    ) -> None:
        def is_reached() -> bool:
            self._parents.require_running()
            return condition()

        await_true(description, is_reached, TIMEOUT_SECONDS, poll_seconds, self._parents.node_logs)


class GroupClient:
    """A group member on node 1 that uses libcpg. The first lines of cpgpeer.c describe its log."""

    def __init__(self, process: subprocess.Popen[str], log: Path) -> None:
        self._process = process
        self._log = log

    def members(self) -> int:
        """Returns the number of joins less the number of leaves that the client has received."""
        if self._process.poll() is not None:
            raise Failure(f"the C client has exited with status {self._process.returncode}")
        events = self._log.read_text()
        return events.count(" +") - events.count(" -")

    def send(self, messages: int, message_bytes: int) -> None:
        """Starts sending as fast as the node accepts the messages."""
        print("send", messages, 1, f"={message_bytes}", file=self._process.stdin, flush=True)

    def await_members(self, members: int) -> None:
        await_true(f"the C client has counted {members} members", lambda: self.members() == members)


@contextlib.contextmanager
def group_client(parents: Parents, group: str) -> Iterator[GroupClient]:
    """Starts a C client as the first member of a group."""
    with tempfile.TemporaryDirectory(prefix="carousel-bench-") as directory:
        program, log = Path(directory, "cpgpeer"), Path(directory, "events")
        log.touch()
        source = builds.ROOT / "itests/native/cpgpeer.c"
        processes.run(["cc", "-O2", "-o", program, source, "-lcpg", "-lcorosync_common"])
        command = parents.command(1, program, group, log)
        with processes.spawn(command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as process:
            client = GroupClient(process, log)
            client.await_members(1)
            yield client


def _spawn_java(
    parents: Parents, program: str, *arguments: object
) -> contextlib.AbstractContextManager[subprocess.Popen[str]]:
    """Runs a program with the JVM options of a node, and with enough memory for thousands of receivers."""
    defaults = builds.ROOT / MODULES[0] / "target/node/defaults"
    lines = "".join((defaults / name).read_text() for name in ("compiler-optimising.options", "jvm.options"))
    options = [line for line in lines.splitlines() if line.startswith("-")]
    memory = ["-Xms2g", "-Xmn64m", "-Xmx4g", "-XX:+AlwaysPreTouch", "-XX:MaxDirectMemorySize=1g"]
    target = builds.ROOT / MODULES[2] / "target"
    class_path = f"{target / 'classes'}:{(target / 'class-path').read_text().strip()}"
    java = ["java", *options, *memory, "-cp", class_path, f"carousel.itest.satellites.{program}", *arguments]
    return processes.spawn(parents.command(RECEIVERS, *java), stdin=subprocess.PIPE, stdout=subprocess.PIPE)


def _event_loop(pid: int) -> int:
    """Returns the id of a JVM's event loop thread."""
    threads = Path(f"/proc/{pid}/task").iterdir()
    return next(int(thread.name) for thread in threads if (thread / "comm").read_text().strip() == "carousel-loop")


def _schedule_like_parents(receivers: Receivers, parents: Parents) -> None:
    """Keeps real-time parents from starving the receivers, which would have machines of their own."""
    parent = _event_loop(parents.pids([1])[0])
    os.sched_setscheduler(_event_loop(receivers.pid), os.sched_getscheduler(parent), os.sched_getparam(parent))


@contextlib.contextmanager
def swarm(parents: Parents) -> Iterator[Swarm]:
    """Starts all satellites. The parents connect to them while the block begins."""
    identity = (parents.cluster_name(), parents.join_secret, FIRST_ID, FIRST_ADDRESS, PORT, parents.satellites)
    with _spawn_java(parents, "Swarm", *identity) as process:
        started = Swarm(process, parents)
        _schedule_like_parents(started, parents)
        yield started


@contextlib.contextmanager
def nats(parents: Parents, directory: Path, subscribers: int) -> Iterator[tuple[int, Receivers]]:
    """Starts a NATS server with TLS on the host of node 1. Yields its process id and its subscribers."""
    certificate, key = directory / "nats.pem", directory / "nats.key"
    key_options = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-keyout", key]
    name = ["-subj", "/CN=nats", "-addext", f"subjectAltName=IP:{parents.address(1)}"]
    processes.run(["openssl", "req", "-x509", *key_options, *name, "-out", certificate])
    log = directory / "nats.log"
    log.write_text("")
    # The default timeout of 2 s is too short for the first handshake of a new JVM on a busy machine.
    configuration = directory / "nats.conf"
    configuration.write_text(f'tls {{ cert_file: "{certificate}", key_file: "{key}", timeout: 30 }}\n')
    options = ["-a", parents.address(1), "-p", NATS_PORT, "-c", configuration, "-l", log]
    with processes.spawn(parents.command(1, "nats-server", *options)) as server:
        await_true("the NATS server is ready", lambda: "Server is ready" in log.read_text())
        arguments = (parents.address(1), NATS_PORT, certificate, subscribers)
        with _spawn_java(parents, "NatsSwarm", *arguments) as process:
            receivers = Receivers(process)
            _schedule_like_parents(receivers, parents)
            yield server.pid, receivers
