"""Runs the nodes of one ring in the namespaces of corosync-cluster, each with a libquorum and a libcpg client."""

import contextlib
import itertools
import os
import re
import signal
import subprocess
from collections.abc import Iterable, Sequence
from functools import partial
from pathlib import Path
from typing import BinaryIO

from events import ClientState
from files import File
from namespaces import run
from tasks import TIMEOUT_SECONDS, Failed, Tasks
from waiting import tail

NATIVE = Path(__file__).resolve().parents[1] / "native"
DAEMON = ("corosync", "-f")
QUERY_INTERVAL_MILLIS = 250
NICENESS = -10
RING_NUMBERS = itertools.count()


class Ring:
    def __init__(self, tasks: Tasks, file: File, engine: Sequence[str], programs: Path, logs: Path) -> None:
        """Takes the command that runs a node, the directory of the clients, and an empty one for this ring's logs."""
        self.tasks = tasks
        self.file = file
        self.name = logs.name
        self._engine = engine
        self._programs = programs
        self._logs = logs
        self._cluster = f"ring{next(RING_NUMBERS)}"
        self._prefixes: dict[int, list[str]] = {}
        self._processes: dict[int, dict[str, subprocess.Popen[bytes]]] = {}
        self._clients: dict[int, tuple[BinaryIO, ClientState]] = {}

    def control(self, *arguments: object) -> str:
        """Runs a command of corosync-cluster."""
        return run(NATIVE / "corosync-cluster", "--name", self._cluster, *map(str, arguments))

    def create(self) -> None:
        self.control("up", "--no-start", "--nodes", self.file.arbiter)
        for host in [*self.file.nodes, self.file.arbiter]:
            holder = re.findall(r"HOLDER=(\d+)", self.control("env", host))[0]
            self._prefixes[host] = ["nsenter", "--target", holder, "--mount", "--net", "--uts"]
        self.write(self.file)
        if self.file.has_device:
            self.tool(self.file.arbiter, "mkdir /run/corosync-qnetd").check_returncode()
            self._launch(self.file.arbiter, "qnetd", ["corosync-qnetd", "-f", "-s", "off"])

    def close(self) -> None:
        self.kill(list(self._processes))
        self.control("down")

    def write(self, file: File) -> None:
        for node in self.file.nodes:
            run(*self._prefixes[node], "tee", "/etc/corosync/corosync.conf", text=file.text())

    def tool(self, host: int, command: str) -> subprocess.CompletedProcess[str]:
        arguments = [*self._prefixes[host], *command.split()]
        return subprocess.run(arguments, capture_output=True, text=True, timeout=TIMEOUT_SECONDS, check=False)

    def timeout_millis(self, node: int, name: str) -> int:
        return int(run(*self._prefixes[node], "corosync-cmapctl", "-g", f"runtime.config.totem.{name}").split()[-1])

    def _launch(self, host: int, role: str, command: Sequence[str], log_role: str | None = None) -> None:
        with (self._logs / f"{log_role or role}{host}.log").open("ab") as log:
            self._processes.setdefault(host, {})[role] = subprocess.Popen(
                [*self._prefixes[host], *command],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    def start(self, nodes: Sequence[int]) -> None:
        """Returns when the nodes serve their clients."""
        for node in nodes:
            self.tasks.node_logs[f"{self.name} {node}"] = partial(tail, self._logs / f"node{node}.log")
            self._clients[node] = (self._logs / f"client{node}.log").open("a+b"), ClientState()
            self._launch(node, "node", DAEMON if node in self.file.daemons else self._engine)
            self._launch(node, "client", [str(self._programs / "quorumpeer"), "rings", str(QUERY_INTERVAL_MILLIS)])
            self._launch(node, "sender", [str(self._programs / "stallpeer")], log_role="client")
        self.tasks.until(f"{self.name} has started {nodes}", lambda: all(self.clients()[n].members for n in nodes))
        # Forming a ring takes dozens of token rotations, which last seconds if each node first waits for a CPU.
        for process in (process for node in nodes for process in self._processes[node].values()):
            os.setpriority(os.PRIO_PGRP, process.pid, NICENESS)
            with contextlib.suppress(FileNotFoundError):
                Path(f"/proc/{process.pid}/autogroup").write_text(str(NICENESS))

    def start_devices(self, nodes: Sequence[int]) -> None:
        for node in nodes if self.file.has_device else ():
            self.tool(node, "mkdir -p /run/corosync-qdevice").check_returncode()
            self._launch(node, "device", ["corosync-qdevice", "-f"])

    def has_all_votes(self, node: int) -> bool:
        votes = self.file.node_count + self.file.has_device
        return bool(re.search(rf"Total votes: +{votes}\b", self.tool(node, "corosync-quorumtool -s").stdout))

    def stop(self, node: int) -> int:
        """Stops the programs cleanly, in the order of their systemd units. Returns the exit status of the node."""
        for process in reversed(self._processes[node].values()):
            self._terminate(process)
        status = self._processes[node]["node"].wait()
        self.kill([node])
        return status

    def _terminate(self, process: subprocess.Popen[bytes]) -> None:
        process.terminate()
        self.tasks.until(f"{process.args!r} of {self.name} has exited", lambda: process.poll() is not None)

    def kill(self, hosts: Sequence[int]) -> None:
        self.send(hosts, signal.SIGKILL)
        for host in hosts:
            for process in self._processes.pop(host).values():
                process.wait()
            if host in self._clients:
                self._clients.pop(host)[0].close()
            # A killed daemon leaves its buffers behind.
            self.tool(host, "find /dev/shm -mindepth 1 -delete").check_returncode()

    def send(self, hosts: Iterable[int], number: signal.Signals) -> None:
        for host in hosts:
            for process in self._processes[host].values():
                process.send_signal(number)

    def clients(self) -> dict[int, ClientState]:
        """Returns the current state of each running node's client. Fails if a program has exited by itself."""
        for host, processes in self._processes.items():
            for role, process in processes.items():
                if process.poll() is not None:
                    raise Failed(f"{role} {host} of {self.name} exited with status {process.returncode}")
        for output, state in self._clients.values():
            while (line := output.readline()).endswith(b"\n"):
                state.read(line.decode())
            output.seek(output.tell() - len(line))
        return {node: state for node, (_, state) in self._clients.items()}
