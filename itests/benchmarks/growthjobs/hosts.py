"""Starts the nodes on which the rows run. They stop with the session's scope."""

import contextlib
import http.server
import json
import os
import re
import socket
import struct
import subprocess
import sys
import threading
from pathlib import Path

import maglevnetwork
from harness import builds, processes, satellites
from harness.cluster import Cluster
from harness.failure import TIMEOUT_SECONDS, Failure, await_true
from harness.session import Session, require
from harness.systems import System

from growthjobs.meter import Meter, cgroup_of, new_cgroup
from growthjobs.node import Node

BOOTED_HOSTS = builds.ROOT / "itests/native/booted-hosts"
GATEWAY = "10.78.0.2"
TUNNEL = "10.79.0.1"
# The router drops the packets for these backends, and accepts connections for the checked ones.
BACKENDS = "10.88"
CHECKED_BACKENDS = "10.89"
IPV4 = 0x0800
PACKETS_IN_FLIGHT = 50


def home(session: Session) -> Path:
    return session.directory / "home"


def _meter(session: Session, cluster: Cluster) -> Meter:
    cgroup = session.enter_context(new_cgroup(cluster.namespaces.name))
    for pid in cluster.pids():
        (cgroup / "cgroup.procs").write_text(str(pid))
    session.enter_context(cluster.stable())
    return Meter(cgroup, cluster.pids())


def _configurations(cluster: Cluster) -> list[Path]:
    return [cluster.namespaces.node_directory(node) / "etc/corosync.conf" for node in cluster.nodes]


def _write_setting(session: Session, name: str, content: str) -> Path:
    """Puts a private file into the distribution's etc, until the end of the session's scope."""
    path = home(session) / "etc" / name
    path.touch(0o700)
    path.write_text(content)
    session.enter_context(contextlib.ExitStack()).callback(path.unlink)
    return path


class SingleNode(Node):
    """A ring of one."""

    def __init__(self, session: Session, system: System, crypto: str = "none") -> None:
        self.cluster = cluster = Cluster(system, 1, home(session), session.directory)
        session.enter_context(contextlib.closing(cluster))
        cluster.create(crypto, session.options.sched_rr)
        cluster.start([1])
        cluster.await_ring()
        meter = _meter(session, cluster)
        super().__init__(session, cluster.pids()[0], meter, cluster.state_directory(1), _configurations(cluster))


class Administered(SingleNode):
    """A node that has the key for deployments."""

    def __init__(self, session: Session, system: System) -> None:
        _write_setting(session, "administration.key", os.urandom(128).hex())
        _write_setting(session, "carousel.administration.cfg", "key=administration.key\n")
        super().__init__(session, system)


class Managed(SingleNode):
    """A node that distributes its own corosync.conf."""

    def __init__(self, session: Session, system: System) -> None:
        super().__init__(session, system, "aes256/sha256")
        self.ask("cluster adopt")
        self._file = _configurations(self.cluster)[0]

    def apply(self, sections: str) -> None:
        """Replaces the section that an earlier call has added to corosync.conf."""
        copy = self.session.directory / "applied.conf"
        copy.write_text(re.sub(r"(?ms)^sam \{.*", "", self._file.read_text()) + sections)
        self.ask(f"cluster apply {copy} --yes")


class Notifier(SingleNode):
    """A node that reports its floating addresses to a webhook and a command."""

    def __init__(self, session: Session, system: System) -> None:
        super().__init__(session, system)
        posted: list[str] = []
        self._posted = posted
        self._executed = session.directory / "events"
        self._executed.write_text("")

        class Webhook(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self) -> None:
                posted.append(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["state"])
                self.send_response_only(http.HTTPStatus.NO_CONTENT)
                self.end_headers()

        with self.network():
            server = session.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Webhook))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        session.enter_context(contextlib.ExitStack()).callback(server.shutdown)
        script = _write_setting(session, "event", f'#!/bin/sh\necho "$CAROUSEL_STATE" >> {self._executed}\n')
        settings = f"events=quorum,floating\nwebhook=http://127.0.0.1:{server.server_port}/\ncommand={script}\n"
        _write_setting(session, "carousel.notify.cfg", settings)
        self.await_events("quorate", 1)

    def await_events(self, state: str, count: int) -> int:
        """Returns the number of events that have reached both receivers since the last call."""

        def received() -> int:
            return min(self._posted.count(state), self._executed.read_text().split().count(state))

        await_true(f'both receivers have {count} events "{state}"', lambda: received() >= count)
        total = received()
        self._posted.clear()
        self._executed.write_text("")
        return total


class Balancer(SingleNode):
    """A node with a cable to a router, behind which are the clients and the backends."""

    def __init__(self, session: Session, system: System) -> None:
        super().__init__(session, system)
        network = maglevnetwork.Network()
        network.prefix = f"{self.cluster.namespaces.name}-"
        network.set("n1", "ipv4.ip_forward=1 ipv4.conf.all.rp_filter=0 ipv4.conf.default.rp_filter=0")
        network.set("sw", "ipv4.ip_forward=0")
        network.cable("sw", "gen0", "n1", "lb0")
        network.ip("sw", f"address add {GATEWAY}/24 dev gen0")
        network.ip("sw", f"route add local {CHECKED_BACKENDS}.0.0/16 dev lo")
        network.ip("n1", "address add 10.78.0.1/24 dev lb0")
        network.ip("n1", f"route add default via {GATEWAY}")
        network.ip("n1", f"neigh add {GATEWAY} lladdr {network.mac('sw', 'gen0')} nud permanent dev lb0")
        # The kernel's share of the forwarding then runs in one thread, whose time counts for the node.
        network.offloads("sw", "gen0", tso=False, gro=True)
        self.meter.kernel_threads.append(network.poll_by_thread("n1", "lb0"))
        self._ethernet = bytes.fromhex((network.mac("n1", "lb0") + network.mac("sw", "gen0")).replace(":", ""))
        with network.entered("sw"):
            self._wire = session.enter_context(socket.socket(socket.AF_PACKET, socket.SOCK_RAW))
            self._wire.bind(("gen0", IPV4))
        self._wire.settimeout(10)
        server = network.inside("sw", str(session.client("tcpload")), "serve", "80")
        session.enter_context(processes.spawn(server, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL))

    def forward(self, addresses: list[str], flows: int) -> int:
        """Sends a datagram of each flow to each address. Returns how many have left the node for a backend."""
        frames = [self._datagram(address, 1024 + flow) for flow in range(flows) for address in addresses]
        backends, forwarded = bytes(map(int, BACKENDS.split("."))), 0
        try:
            for sent, frame in enumerate(frames, 1):
                self._wire.send(frame)
                if sent % PACKETS_IN_FLIGHT == 0 or sent == len(frames):
                    while forwarded < sent:
                        forwarded += self._wire.recv(64)[30:32] == backends
        except TimeoutError:
            raise Failure(f"a packet was lost after {forwarded} of {len(frames)}: {self.ask('maglev')[:800]}") from None
        return forwarded

    def _datagram(self, address: str, port: int) -> bytes:
        ends = socket.inet_aton("10.9.0.1") + socket.inet_aton(address)
        words = [0x4500, 52, 0, 0, 64 << 8 | socket.IPPROTO_UDP]
        checksum = -(sum(words) + sum(struct.unpack("!4H", ends))) % 0xFFFF
        return self._ethernet + struct.pack("!7H8s4H24x", IPV4, *words, checksum, ends, port, 53, 32, 0)


class BootedNode(Node):
    """A ring of one in a container with systemd. All its processes count, because systemd does much of the work."""

    def __init__(self, session: Session, _: System) -> None:
        require("systemd-nspawn")
        directory = session.directory / "booted"
        directory.mkdir(exist_ok=True)
        hosts, state, configuration = directory / "hosts", directory / "state", directory / "corosync.conf"
        options = f"--bind={home(session)} --bind={state} --bind={configuration}"
        environment = os.environ | {"BOOTED_HOSTS": "node1=10.77.0.1", "BOOTED_OPTIONS": options}
        state.mkdir()
        configuration.write_text(
            "totem {\nversion: 2\ncluster_name: growth\n}\nquorum {\nprovider: corosync_votequorum\n}\n"
            f"system {{\nsched_rr: {session.options.sched_rr}\nmove_to_root_cgroup: no\n}}\n"
            "nodelist {\nnode {\nname: node1\nnodeid: 1\nring0_addr: 10.77.0.1\n}\n}\n"
        )

        def script(*arguments: object) -> str:
            return processes.run([BOOTED_HOSTS, hosts, *arguments], env=environment)

        session.enter_context(contextlib.ExitStack()).callback(script, "down")
        # The script's watcher would keep a pipe open.
        boot = [str(BOOTED_HOSTS), str(hosts), "up", str(os.getpid())]
        subprocess.run(boot, env=environment, stdout=sys.stderr, timeout=TIMEOUT_SECONDS, check=True)
        self._units = hosts / "node1/etc/systemd/system"
        node = [home(session) / "bin/carousel-node", "-c", configuration, "--state", state]
        script("exec", "node1", "systemd-run", "--unit=growth-node", "--property=Delegate=yes", *node)
        await_true("the node is ready", (state / "ready").exists)
        container = script("network", "node1").strip()
        root = next(
            parent for parent in (cgroup_of("self"), *cgroup_of("self").parents) if (parent / container).exists()
        )
        cgroup = next((root / container).rglob("growth-node.service"))
        pids = [int(pid) for file in cgroup.rglob("cgroup.procs") for pid in file.read_text().split()]
        pid = next(pid for pid in pids if Path(f"/proc/{pid}/comm").read_text() == "java\n")
        super().__init__(session, pid, Meter(root / container, [pid]), state, [configuration])
        for number in range(100):
            (self._units / f"growth-{number}.service").write_text("[Service]\nExecStart=/bin/sleep infinity\n")
        self.run("systemctl", "daemon-reload")


class Parent(Node):
    """Node 1 of three parents, whose CPU time counts together."""

    swarm: satellites.Swarm

    def __init__(self, session: Session, system: System) -> None:
        self.parents = parents = satellites.Parents(system, home(session), session.directory, 1)
        session.enter_context(contextlib.closing(parents))
        parents.up(session.options.sched_rr)
        self._swarm_scope = session.enter_context(contextlib.ExitStack())
        self._files = _configurations(parents)
        super().__init__(session, parents.pids()[0], _meter(session, parents), parents.state_directory(1), [])

    def connect(self, count: int) -> int:
        """Starts satellites, and adds them to the configuration. Returns the number that have a parent."""
        self.parents.satellites = count
        self.swarm = self._swarm_scope.enter_context(satellites.swarm(self.parents))
        self._declare(count)
        self.swarm.await_parents(self.parents.running)
        self.swarm.await_spare_connections()
        return sum(self.swarm.loads().values())

    def disconnect(self) -> None:
        self._swarm_scope.close()
        self._declare(1)

    def _declare(self, count: int) -> None:
        for file in self._files:
            file.write_text(re.sub(r"count: \d+", f"count: {count}", file.read_text()))
        self.ask("reload")
