"""A cluster of Carousel nodes, Corosync daemons or both."""

import contextlib
import re
import shutil
import subprocess
from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from pathlib import Path

from harness import builds, processes
from harness.failure import POLL_SECONDS, TIMEOUT_SECONDS, Failure, await_true
from harness.namespaces import Namespaces
from harness.systems import System

START_SECONDS_PER_NODE = 10


class Cluster:
    """Starts and stops the nodes. It watches them through their files, so that waiting adds no work to a node."""

    def __init__(self, system: System, size: int, home: Path | None, directory: Path) -> None:
        self.system = system
        self.nodes = range(1, size + 1)
        self.namespaces = Namespaces()
        self.node_logs = {f"node {node}": partial(self.log, node) for node in self.nodes}
        self._home = home
        self._directory = directory / self.namespaces.name
        self._processes: dict[int, subprocess.Popen[str]] = {}
        self._running = contextlib.ExitStack()

    def create(self, crypto: str, sched_rr: str, *options: object) -> None:
        """Creates the namespaces and the configuration. The options are those of "corosync-cluster up"."""
        self._directory.mkdir(parents=True)
        common = ["--no-start", "--nodes", len(self.nodes), "--crypto", crypto, "--sched-rr", sched_rr]
        self.namespaces.script("up", *common, *options, *(f"--set={line}" for line in self.system.settings))

    def start(
        self, nodes: Iterable[int], java_options: str = "", prefix: Sequence[object] = (), own_session: bool = False
    ) -> None:
        """Starts nodes without waiting for them. A session matters because Linux can share the CPUs by session."""
        environment = self.environment()
        environment["CAROUSEL_OPTS"] = f"{self.system.java_options} {java_options}"
        for node in nodes:
            with self._output(node).open("w") as output:
                self._processes[node] = self._running.enter_context(
                    processes.spawn(
                        [*prefix, *self._node_command(node)],
                        stdin=subprocess.PIPE,
                        stdout=output,
                        stderr=output,
                        env=environment,
                        start_new_session=own_session,
                    )
                )

    def kill(self, nodes: Iterable[int]) -> None:
        """Kills those of the nodes that run. They keep their state, and can be started again."""
        killed = {node: self._processes.pop(node) for node in nodes if node in self._processes}
        for process in killed.values():
            process.kill()
        for node, process in killed.items():
            process.wait()
            for stale in ("ready", "shell.address"):
                (self.state_directory(node) / stale).unlink(missing_ok=True)

    def stop(self) -> None:
        """Kills all nodes and deletes their state directories. Also deletes the logs, which show an old ring."""
        self._running.close()
        for node in self.nodes:
            shutil.rmtree(self.state_directory(node), ignore_errors=True)
            self._log_file(node).unlink(missing_ok=True)
        self._processes.clear()

    def close(self) -> None:
        with processes.signals_deferred(), contextlib.closing(self.namespaces):
            self.stop()

    def await_ready(self, node: int, poll_seconds: float = POLL_SECONDS) -> None:
        def is_ready() -> bool:
            self.require_running()
            return self.system.is_daemon(node) or (self.state_directory(node) / "ready").exists()

        description = f"node {node} of {self.system.name} is ready"
        await_true(description, is_ready, self._start_seconds(), poll_seconds, self.node_logs)

    def await_ring(self) -> None:
        def is_complete() -> bool:
            self.require_running()
            return all(map(self._has_complete_ring, self.nodes))

        for node in self.nodes:
            self.await_ready(node)
        description = f"all nodes of {self.system.name} are in one ring"
        await_true(description, is_complete, self._start_seconds(), logs=self.node_logs)

    @contextlib.contextmanager
    def stable(self) -> Iterator[None]:
        """Fails if a node exits or the ring changes during the block, because the measurement is then invalid."""
        rings = self._ring_count()
        try:
            yield
        finally:
            self.require_running()
        if self._ring_count() != rings:
            raise Failure(f"the ring of {self.system.name} changed during a run:\n{self.log(1)[-2000:]}")

    def command(self, node: int, *arguments: object) -> list[object]:
        return [*self.namespaces.inside(node), *arguments]

    def tool(self, node: int, *arguments: object) -> list[object]:
        """Returns a call of the distribution's "carousel", which finds the node through the network namespace."""
        if self._home is None:
            raise Failure(f"{self.system.name} has no Carousel nodes")
        return self.command(node, self._home / "bin/carousel", *arguments)

    def environment(self) -> dict[str, str]:
        return builds.java_environment(self.system.java_home)

    def pids(self, nodes: Iterable[int] | None = None) -> list[int]:
        return [self._processes[node].pid for node in nodes or self.nodes]

    def state_directory(self, node: int) -> Path:
        return self._directory / f"state{node}"

    def log(self, node: int) -> str:
        path = self._log_file(node)
        return path.read_text(errors="replace") if path.exists() else ""

    def require_running(self) -> None:
        for node, process in self._processes.items():
            if process.poll() is not None:
                details = (self.log(node) + self._output(node).read_text(errors="replace"))[-2000:]
                raise Failure(f"node {node} of {self.system.name} exited with status {process.returncode}:\n{details}")

    def _node_command(self, node: int) -> list[object]:
        if self._home is None or self.system.is_daemon(node):
            return self.command(node, "corosync", "-f")
        # With --parent-pipe, the node exits even if the benchmark is killed.
        options = ["--state", self.state_directory(node), "--parent-pipe", "-c", "/etc/corosync/corosync.conf"]
        return self.command(node, self._home / "bin/carousel-node", *options)

    def _start_seconds(self) -> float:
        return max(TIMEOUT_SECONDS, START_SECONDS_PER_NODE * len(self.nodes))

    def _log_file(self, node: int) -> Path:
        return self.namespaces.node_directory(node) / "log/corosync.log"

    def _output(self, node: int) -> Path:
        return self._directory / f"node{node}.out"

    def _has_complete_ring(self, node: int) -> bool:
        latest_ring = self.log(node).rpartition("Sync members")[2]
        return re.match(rf"\[{len(self.nodes)}\].*Completed service sync", latest_ring, re.DOTALL) is not None

    def _ring_count(self) -> int:
        return self.log(1).count("A new membership")
