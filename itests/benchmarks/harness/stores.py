"""The members of Carousel, jgroups-raft or etcd, each with a data directory."""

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
from harness.networks import Network
from harness.session import Session, require
from harness.systems import BASELINE, CAROUSEL

JGROUPS_RAFT, ETCD = "jgroups-raft", "etcd"
DEFAULT_MAX_STATE_BYTES = 64 << 20
ETCD_CLIENT_PORT, ETCD_PEER_PORT = 2379, 2380
JAVA = Path(os.environ["JAVA_HOME"], "bin/java") if os.environ.get("JAVA_HOME") else Path("java")
LIBRARIES = {
    CAROUSEL: ["samples/java/target/samples.jar"],
    JGROUPS_RAFT: [f"itests/benchmarks/target/{jar}.jar" for jar in ("raft/jgroups-raft-*", "lib/jgroups-[0-9]*")],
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
    require("ip")
    session.build("itests/benchmarks", "samples/java")


def data_directory(session: Session) -> Path:
    """Creates a directory on the measured disk, which is removed when the session's current scope ends."""
    directory = tempfile.TemporaryDirectory(prefix="carousel-bench-", dir=session.options.directory)
    return Path(session.enter_context(directory))


def release(system: str) -> str:
    """Returns the versions of a peer."""
    if system == ETCD:
        return "etcd " + processes.run(["etcd", "--version"]).splitlines()[0].split()[-1]
    return " with ".join(builds.built_file(builds.ROOT, pattern).stem for pattern in LIBRARIES[system])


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
        network: Network,
        java_options: Sequence[str] = (),
        max_state_bytes: int = DEFAULT_MAX_STATE_BYTES,
        baseline: Path | None = None,
    ) -> None:
        """The baseline is a built source tree whose Carousel replaces that of this tree."""
        self.system = system
        self.name = BASELINE if baseline else system
        self.network = network
        self.indexes = range(len(network.addresses))
        self.members: dict[int, Member] = {}
        self.directory = data_directory(session)
        self._stack = session.enter_context(contextlib.ExitStack())
        self.uses_udp = system == JGROUPS_RAFT or (system == CAROUSEL and session.options.transport == "udp")
        transport = f"-Dbench.transport={session.options.transport.upper()}"
        self._java_options = [transport, *java_options, *session.options.java_options.split()]
        self._max_state_bytes = max_state_bytes
        libraries = [builds.built_file(baseline or builds.ROOT, pattern) for pattern in LIBRARIES[system]]
        self._class_path = [builds.built_file(builds.ROOT, "itests/benchmarks/target/classes"), *libraries]

    def launch(self, indexes: Sequence[int]) -> None:
        """Starts or restarts members. The first response of each is the time at which it had started."""
        servers = {index: self._spawn(index, self._etcd(index)) for index in indexes if self.system == ETCD}
        await_true("etcd listens", lambda: all(map(self._etcd_listens, servers)))
        for index in indexes:
            jvm = self._spawn(index, self._java(index))
            name = f"member {index + 1} of {self.name}"
            self.members[index] = Member(name, jvm, servers.get(index, jvm), self._log(index))

    def start(self, indexes: Sequence[int] = ()) -> None:
        """Starts or restarts members, by default all, and waits until each of them has written an entry."""
        indexes = indexes or self.indexes
        # Members of JGroups that start together can form separate views, which merge only after 10 s or more.
        for batch in [[index] for index in indexes] if self.system == JGROUPS_RAFT else [list(indexes)]:
            self.launch(batch)
            for index in batch:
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

        await_true(f"{self.name} has one leader", has_one_leader)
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
        # etcd would otherwise try to reach the other members through the user's HTTP proxy.
        environment = {**os.environ, "NO_PROXY": "*"}
        with self._log(index).open("a") as log, self.network.inside(index):
            return self._stack.enter_context(
                processes.spawn(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, env=environment)
            )

    def _java(self, index: int) -> list[object]:
        data = self.directory / f"data{index}"
        data.mkdir(mode=0o700, exist_ok=True)
        class_path = os.pathsep.join(map(str, self._class_path))
        arguments = [self.system, ",".join(self.network.addresses), index, data, self._max_state_bytes]
        return [JAVA, *self._java_options, "-cp", class_path, "carousel.benchmarks.coordination.Member", *arguments]

    def _etcd_listens(self, index: int) -> bool:
        with self.network.inside(index), socket.socket() as connection:
            return connection.connect_ex((self.network.addresses[index], ETCD_CLIENT_PORT)) == 0

    def _etcd(self, index: int) -> list[object]:
        addresses = self.network.addresses
        client, peer = (f"http://{addresses[index]}:{port}" for port in (ETCD_CLIENT_PORT, ETCD_PEER_PORT))
        return [
            "etcd",
            f"--name=m{index}",
            f"--data-dir={self.directory}/data{index}",
            f"--listen-client-urls={client}",
            f"--advertise-client-urls={client}",
            f"--listen-peer-urls={peer}",
            f"--initial-advertise-peer-urls={peer}",
            "--initial-cluster=" + ",".join(f"m{i}=http://{addresses[i]}:{ETCD_PEER_PORT}" for i in self.indexes),
        ]
