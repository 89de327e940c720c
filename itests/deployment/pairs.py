"""Two servers that run keepalived, or Carousel with the import of the same files."""

import abc
import os
import re
import signal
import subprocess
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from judge import Judge, local_cluster
from namespaces import Network, run
from setups import OUTER, SERVERS, SetUp, host_address
from tasks import Failed, Tasks
from waiting import tail

# This is the file of "carousel cluster init" and "join", apart from the path of the key and the target of the log.
COROSYNC_CONF = """\
totem {{
    version: 2
    cluster_name: pair
    transport: knet
    crypto_cipher: aes256
    crypto_hash: sha256
    failure_detection: adaptive
    keyfile: {key}
}}
nodelist {{
    node {{
        name: server1
        nodeid: 1
        ring0_addr: {addresses[0]}
    }}
    node {{
        name: server2
        nodeid: 2
        ring0_addr: {addresses[1]}
    }}
}}
quorum {{
    provider: corosync_votequorum
}}
logging {{
    to_stderr: yes
    timestamp: hires
}}
"""


@dataclass(frozen=True)
class Observation:
    # The servers that have a floating address, or whose daemon runs and has last reported MASTER.
    owners: tuple[str, ...]
    # For each address, the server that responds to the client, or an empty string.
    responders: tuple[str, ...]

    def __str__(self) -> str:
        responders = ", ".join(server or "none" for server in self.responders)
        return f"owned by {' and '.join(self.owners) or 'none'}, served by {responders}"


class Pair(abc.ABC):
    name: str

    def __init__(self, tasks: Tasks, set_up: SetUp, directory: Path) -> None:
        self.network = Network(f"{set_up.name}-{self.name}", set_up)
        self.directory = directory / self.name
        self._tasks = tasks
        self._set_up = set_up
        self._daemons: dict[str, subprocess.Popen[bytes]] = {}
        self._paused: set[str] = set()
        self._log_offsets: dict[str, int] = {}

    def create(self) -> None:
        for server in SERVERS:
            (self.directory / server).mkdir(parents=True)
            self._file(server, "keepalived.conf").write_text(self._set_up.keepalived_conf(server))
            self._tasks.node_logs[f"{self.name} on {server}"] = partial(tail, self._file(server, "log"))
        self.network.create()

    @abc.abstractmethod
    def _prepare_daemon(self, server: str) -> list[str | Path]:
        """Prepares a server for the start of its daemon, and returns the command."""

    def _file(self, server: str, name: str) -> Path:
        return self.directory / server / name

    def set_flag(self, server: str, name: str, is_set: bool) -> None:
        """Creates or deletes a file that the server's scripts test."""
        if is_set:
            self._file(server, name).touch()
        else:
            self._file(server, name).unlink(missing_ok=True)

    def set_power(self, server: str, is_on: bool) -> None:
        if is_on and not self.network.has_host(server):
            self.network.add_host(server)
            self.network.start_service(server, lambda: not self._file(server, "failing").exists())
        elif not is_on and self.network.has_host(server):
            self.network.remove_host(server)
            self._await_exit(server)

    def set_daemon(self, server: str, is_running: bool, is_paused: bool) -> None:
        if is_running and server not in self._daemons:
            self._start(server)
        if server not in self._daemons:
            return
        if is_running and is_paused:
            self._paused.add(server)
            os.killpg(self._daemons[server].pid, signal.SIGSTOP)
        elif server in self._paused:
            self._paused.remove(server)
            os.killpg(self._daemons[server].pid, signal.SIGCONT)
        if not is_running:
            self._daemons[server].terminate()
            self._await_exit(server)

    def _start(self, server: str) -> None:
        variables = {
            "SERVER_DIRECTORY": str(self.directory / server),
            "SERVER_ADDRESS": host_address(server, OUTER),
            "GATEWAY_NAMESPACE": self.network.namespace("gateway"),
        }
        with self._file(server, "states").open("a") as states:
            print("STARTING", file=states)
        with self._file(server, "log").open("ab") as log:
            self._log_offsets[server] = log.tell()
            self._daemons[server] = subprocess.Popen(
                ["ip", "netns", "exec", self.network.namespace(server), *self._prepare_daemon(server)],
                env={**os.environ, **variables},
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    def _await_exit(self, server: str) -> None:
        self._paused.discard(server)
        if server in self._daemons:
            daemon = self._daemons.pop(server)
            self._tasks.until(f"{self.name} has exited on {server}", lambda: daemon.poll() is not None)

    def _is_master(self, server: str) -> bool:
        is_active = server in self._daemons and server not in self._paused
        return is_active and self._file(server, "states").read_text().endswith("MASTER\n")

    def owners(self) -> tuple[str, ...]:
        for server, daemon in self._daemons.items():
            if daemon.poll() is not None:
                raise Failed(f"{self.name} has exited on {server} with status {daemon.returncode}")
        return tuple(each for each in SERVERS if self.network.has_floating_address(each) or self._is_master(each))

    def responders(self) -> tuple[str, ...]:
        return tuple(map(self.network.request, self._set_up.addresses))

    def kill_daemons(self) -> None:
        for daemon in self._daemons.values():
            if daemon.poll() is None:
                os.killpg(daemon.pid, signal.SIGKILL)


class KeepalivedPair(Pair):
    name = "keepalived"

    def _prepare_daemon(self, server: str) -> list[str | Path]:
        main, child = self._file(server, "main.pid"), self._file(server, "vrrp.pid")
        for stale in (main, child):
            stale.unlink(missing_ok=True)
        options = ["--dont-fork", "--vrrp", "--log-console", "--no-syslog"]
        return ["keepalived", *options, "-f", self._file(server, "keepalived.conf"), "-p", main, "-r", child]


class CarouselPair(Pair):
    name = "Carousel"

    def __init__(self, tasks: Tasks, set_up: SetUp, directory: Path, distribution: Path, ring_network: str) -> None:
        super().__init__(tasks, set_up, directory)
        self._programs = distribution / "bin"
        self._ring_network = ring_network

    def create(self) -> None:
        super().create()
        key = self.directory / "authkey"
        key.touch(mode=0o600)
        key.write_bytes(os.urandom(256))
        ring = COROSYNC_CONF.format(key=key, addresses=[host_address(each, self._ring_network) for each in SERVERS])
        files = [self._file(server, "keepalived.conf") for server in SERVERS]
        imported = run(self._programs / "carousel", "maglev", "import", *files)
        for server in SERVERS:
            self._file(server, "corosync.conf").write_text(ring + imported)

    def _prepare_daemon(self, server: str) -> list[str | Path]:
        files: list[str | Path] = ["-c", self._file(server, "corosync.conf"), "--state", self._file(server, "state")]
        return [self._programs / "carousel-node", *files, "--node", server]

    def judge(self, server: str) -> Judge:
        command: list[str | Path] = [self._programs / "carousel", "cluster", "--state", self._file(server, "state")]
        return Judge(self._tasks, local_cluster(command))

    def ring_size(self, server: str) -> int:
        """Returns the size of the last ring that the node has logged since its start, or 0."""
        with self._file(server, "log").open("rb") as log:
            log.seek(self._log_offsets[server])
            sizes = re.findall(rb"\] Members\[(\d+)\]", log.read())
        return int(sizes[-1]) if sizes else 0
