"""Three members of Carousel, jgroups-raft or etcd on the loopback interface, each with a data directory."""

import argparse
import contextlib
import os
import select
import socket
import subprocess
import tempfile
from collections import Counter
from collections.abc import Iterable, Sequence
from pathlib import Path

from harness import builds, options, processes
from harness.failure import TIMEOUT_SECONDS, Failure, await_true
from harness.namespaces import enter_own_network
from harness.session import Session, require
from harness.systems import CAROUSEL

JGROUPS_RAFT, ETCD = "jgroups-raft", "etcd"
INDEXES = range(3)
DEFAULT_MAX_STATE_BYTES = 64 << 20
ETCD_CLIENT_PORT, ETCD_PEER_PORT = 2379, 2380
MTU = 1500
JAVA = Path(os.environ["JAVA_HOME"], "bin/java") if os.environ.get("JAVA_HOME") else Path("java")
LIBRARIES = {
    CAROUSEL: ["samples/java/target/samples.jar"],
    JGROUPS_RAFT: [f"itests/benchmarks/target/raft/{jar}.jar" for jar in ("jgroups-[0-9]*", "jgroups-raft-*")],
    ETCD: [
        f"itests/benchmarks/target/lib/netty-{name}-[0-9]*.jar"
        for name in ("buffer", "codec-base", "codec-http", "codec-http2", "common", "handler", "resolver", "transport")
    ],
}


def add_arguments(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--directory", type=options.directory, default="/var/tmp", metavar="DIR", help="for data (default: /var/tmp)")
    add("--transport", choices=("udp", "tcp"), default="udp", help="between the nodes of Carousel (default: udp)")
    add("--java-options", default="", metavar="OPTIONS", help="for all JVMs, as --java-options=-XX:+UseG1GC")


def prepare(session: Session) -> None:
    """Builds the members, and moves this process to a network namespace of its own."""
    require("ip")
    session.build("itests/benchmarks", "samples/java")
    enter_own_network(MTU)


def address(index: int) -> str:
    return f"127.0.0.{index + 1}"


def sent_datagrams() -> int:
    """Returns the number of UDP sends in this network namespace. A multicast or a UDP_SEGMENT batch counts once."""
    lines = Path("/proc/thread-self/net/snmp").read_text().splitlines()
    names, values = (line.split() for line in lines if line.startswith("Udp:"))
    return int(values[names.index("OutDatagrams")])


def accepts_connections(host: str, port: int) -> bool:
    with socket.socket() as connection:
        return connection.connect_ex((host, port)) == 0


class Member:
    """A JVM that runs carousel.benchmarks.coordination.Member. The server is that JVM, except with etcd."""

    def __init__(self, name: str, jvm: subprocess.Popen[str], server: subprocess.Popen[str], log: Path) -> None:
        assert jvm.stdin and jvm.stdout
        self.jvm, self.server = jvm, server
        self._name, self._log, self._commands, self._responses = name, log, jvm.stdin, jvm.stdout

    def call(self, *command: object) -> list[int]:
        self.send(*command)
        return self.response()

    def send(self, *command: object) -> None:
        print(*command, file=self._commands, flush=True)

    def has_response(self, timeout_seconds: float = 0) -> bool:
        return bool(select.select([self._responses], [], [], timeout_seconds)[0])

    def response(self) -> list[int]:
        if not self.has_response(TIMEOUT_SECONDS):
            raise self._failure(f"did not respond for {TIMEOUT_SECONDS} s")
        line = self._responses.readline()
        if not line[:1].isdecimal():
            raise self._failure(f"printed {line!r}" if line else "has exited")
        return list(map(int, line.split()))

    def _failure(self, problem: str) -> Failure:
        return Failure(f"{self._name} {problem}. Its log ends with:\n{self._log.read_text(errors='replace')[-3000:]}")


class Store:
    """The processes of one system. They and their data are removed when the session's current scope ends."""

    def __init__(
        self,
        session: Session,
        system: str,
        java_options: Sequence[str] = (),
        max_state_bytes: int = DEFAULT_MAX_STATE_BYTES,
    ) -> None:
        self.system = system
        self.members: dict[int, Member] = {}
        self.directory = Path(
            session.enter_context(tempfile.TemporaryDirectory(prefix="carousel-bench-", dir=session.options.directory))
        )
        self._stack = session.enter_context(contextlib.ExitStack())
        self.uses_udp = system == JGROUPS_RAFT or (system == CAROUSEL and session.options.transport == "udp")
        transport = f"-Dbench.transport={session.options.transport.upper()}"
        self._java_options = [transport, *java_options, *session.options.java_options.split()]
        self._max_state_bytes = max_state_bytes

    def launch(self, indexes: Sequence[int]) -> None:
        """Starts or restarts members. The first response of each is the time at which it had started."""
        servers = {index: self._spawn(index, self._etcd(index)) for index in indexes if self.system == ETCD}
        await_true("etcd listens", lambda: all(accepts_connections(address(i), ETCD_CLIENT_PORT) for i in servers))
        for index in indexes:
            jvm = self._spawn(index, self._java(index))
            name = f"member {index + 1} of {self.system}"
            self.members[index] = Member(name, jvm, servers.get(index, jvm), self._log(index))

    def start(self, indexes: Sequence[int] = INDEXES) -> None:
        """Starts or restarts members, and waits until each of them has written an entry."""
        self.launch(indexes)
        for index in indexes:
            self.members[index].response()
        for index in indexes:
            self.members[index].call("await-write")

    def kill(self, indexes: Iterable[int]) -> None:
        members = [self.members.pop(index) for index in indexes]
        doomed = [process for member in members for process in (member.server, member.jvm)]
        for process in doomed:
            process.kill()
        for process in doomed:
            process.wait()

    def leader_first(self) -> list[int]:
        """Returns the indexes of the members, beginning with the leader."""
        leaders: list[int] = []

        def has_one_leader() -> bool:
            leaders[:] = [index for index, member in self.members.items() if member.call("is-leader")[0]]
            return len(leaders) == 1

        await_true(f"{self.system} has one leader", has_one_leader)
        return leaders + sorted(set(self.members) - set(leaders))

    def cpu_nanos(self) -> int:
        """Returns the CPU time of all servers and clients."""
        members = self.members.values()
        return processes.cpu_nanos({process.pid for member in members for process in (member.server, member.jvm)})

    def compiler_nanos(self) -> Counter[Path]:
        """Returns the CPU time of each thread of the JIT compilers."""
        return processes.compiler_nanos(member.jvm.pid for member in self.members.values())

    def _log(self, index: int) -> Path:
        return self.directory / f"log{index}"

    def _spawn(self, index: int, command: Sequence[object]) -> subprocess.Popen[str]:
        with self._log(index).open("a") as log:
            process = processes.spawn(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log)
            return self._stack.enter_context(process)

    def _java(self, index: int) -> list[object]:
        data = self.directory / f"data{index}"
        data.mkdir(mode=0o700, exist_ok=True)
        patterns = ["itests/benchmarks/target/classes", *LIBRARIES[self.system]]
        class_path = os.pathsep.join(str(builds.built_file(builds.ROOT, pattern)) for pattern in patterns)
        program = ["carousel.benchmarks.coordination.Member", self.system, index, data, self._max_state_bytes]
        return [JAVA, *self._java_options, "-cp", class_path, *program]

    def _etcd(self, index: int) -> list[object]:
        client, peer = (f"http://{address(index)}:{port}" for port in (ETCD_CLIENT_PORT, ETCD_PEER_PORT))
        return [
            "etcd",
            f"--name=m{index}",
            f"--data-dir={self.directory}/data{index}",
            f"--listen-client-urls={client}",
            f"--advertise-client-urls={client}",
            f"--listen-peer-urls={peer}",
            f"--initial-advertise-peer-urls={peer}",
            "--initial-cluster=" + ",".join(f"m{i}=http://{address(i)}:{ETCD_PEER_PORT}" for i in INDEXES),
        ]
