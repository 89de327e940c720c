"""The interfaces through which users call a node."""

import contextlib
import functools
import http.client
import json
import os
import select
import subprocess
from collections.abc import Iterator
from pathlib import Path

from harness import processes
from harness.failure import TIMEOUT_SECONDS, Failure
from harness.session import Session
from harness.shell import Shell
from maglevnetwork import CLONE_NEWNET, LIBC

from growthjobs.meter import Meter

CONSOLE_PORT = 9665
METRICS_PORT = 9666


class Node:
    """A running Carousel node or Corosync daemon. Its clients are closed with the session's scope."""

    def __init__(self, session: Session, pid: int, meter: Meter, state: Path, configurations: list[Path]) -> None:
        self.session = session
        self.meter = meter
        self.state = state
        self._pid = pid
        self._configurations = {path: path.read_text() for path in configurations}

    def run(self, *arguments: object) -> str:
        """Runs a program on the node's host."""
        return processes.run(self._inside(*arguments))

    def ask(self, command: str) -> str:
        """Runs a command as "carousel COMMAND" does, but without starting the client's JVM."""
        return self._shell.ask(command)

    def reload(self, sections: str) -> None:
        """Replaces the sections that an earlier call has added to corosync.conf."""
        for path, original in self._configurations.items():
            path.write_text(original + sections)
        self.ask("reload")

    def call_library(self, job: str, size: int) -> int:
        """Runs a job of native/growth.c."""
        client = self._client
        print(job, size, file=client.stdin, flush=True)
        if client.stdout and select.select([client.stdout], [], [], TIMEOUT_SECONDS)[0]:
            if line := client.stdout.readline():
                return int(line)
        raise Failure(f'the C client has exited or does not respond in the job "{job}"')

    def scrape(self) -> str:
        with self._request(METRICS_PORT, "/metrics") as response:
            return response.read().decode()

    def query_console(self, topic: str) -> str:
        with self._request(CONSOLE_PORT, "/api/query", {"node": 1, "topic": topic}, self._token) as response:
            return response.read().decode()

    def view_console(self, views: int) -> str:
        """Opens the overview, and returns the last of its first views."""
        with self._request(CONSOLE_PORT, "/api/views", token=self._token) as response:
            return [response.readline() for _ in range(views)][-1].decode()

    @contextlib.contextmanager
    def network(self) -> Iterator[None]:
        """Creates the sockets of the block on the node's host."""
        with open("/proc/thread-self/ns/net") as own, open(f"/proc/{self._pid}/ns/net") as network:
            if LIBC.setns(network.fileno(), CLONE_NEWNET) != 0:
                raise Failure(f"cannot enter the network of process {self._pid} from process {os.getpid()}")
            try:
                yield
            finally:
                LIBC.setns(own.fileno(), CLONE_NEWNET)

    def _inside(self, *arguments: object) -> list[object]:
        return ["nsenter", "--target", self._pid, "--mount", "--net", "--pid", "--", *arguments]

    @functools.cached_property
    def _shell(self) -> Shell:
        return self.session.enter_context(contextlib.closing(Shell(self.state)))

    @functools.cached_property
    def _client(self) -> subprocess.Popen[str]:
        program = self.session.directory / "growth"
        command = ["nsenter", "--target", self._pid, "--mount", "--net", "--", program]
        return self.session.enter_context(processes.spawn(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE))

    @functools.cached_property
    def _token(self) -> str:
        ticket = self.ask("console login").rpartition("=")[2]
        with self._request(CONSOLE_PORT, "/api/login", {"ticket": ticket}) as response:
            return str(json.load(response)["token"])

    @contextlib.contextmanager
    def _request(
        self, port: int, path: str, body: object = None, token: str = ""
    ) -> Iterator[http.client.HTTPResponse]:
        headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, TIMEOUT_SECONDS)) as connection:
            with self.network():
                connection.connect()
            connection.request("POST" if body else "GET", path, json.dumps(body) if body else None, headers)
            response = connection.getresponse()
            if response.status != http.client.OK:
                raise Failure(f"{path} returned status {response.status}: {response.read(500)!r}")
            yield response
