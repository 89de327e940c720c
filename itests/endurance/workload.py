"""Repeats a node's ordinary work as fast as it completes, and counts what has succeeded."""

import contextlib
import itertools
import re
import socket
import time
import urllib.request
from collections import Counter
from collections.abc import Callable
from functools import partial

from hosts import Hosts

METRICS_PORT = 9666
CHECKS_FILE = "/run/endurance-checks"
CLIENT_ROUNDS = 5
# One in so many scrapes is abandoned, and one in so many ring changes is an eviction.
ABANDONED_EVERY = 10
EVICTION_EVERY = 10

# How often one node does each kind of work on an ordinary day.
PER_DAY = {
    "checks": 86_400.0,
    "scrapes": 5760.0,
    "commands": 288.0,
    "client connections": 1440.0,
    "reloads": 1.0,
    "moves": 1 / 7,
    "ring changes": 1.0,
}
# These are spread over the nodes. Each of the others involves them all.
SPREAD = ("checks", "scrapes", "commands", "client connections")

SECTIONS = f"""
sam {{
    application {{
        name: db
        command: /bin/sleep infinity
        singleton: yes
        health: command /bin/sh -c "echo >> {CHECKS_FILE}"
        interval: 100
        fall: 100
    }}
}}
maglev {{
    floating {{
        db {{
            addr: 192.0.2.100
            application: db
        }}
    }}
}}
"""

CLIENTS = f"""
for round in $(seq {CLIENT_ROUNDS}); do
    for tool in 'cmapctl -g totem.cluster_name' 'cfgtool -s' cpgtool; do
        ! corosync-$tool > /dev/null 2>&1 || echo
    done
done | wc -l
"""


class Workload:
    def __init__(self, hosts: Hosts) -> None:
        self.counts: Counter[str] = Counter()
        self._hosts = hosts
        self._tasks = hosts.tasks
        self._networks = {host: hosts.control("network", host) for host in hosts.names}
        self._steps: dict[Callable[[str, int], None], itertools.count[int]] = {
            work: itertools.count() for work in (self._scrape, self._command, self._connect, self._change)
        }

    def run(self, seconds: float) -> None:
        """Returns when all work has ended, so that a measurement sees only what remains of it."""
        deadline = time.monotonic() + seconds
        self._tasks.concurrently(partial(self._repeat, work, deadline) for work in self._steps)
        for host in self._hosts.names:
            counted = self._hosts.run(host, f"touch {CHECKS_FILE}; wc -l < {CHECKS_FILE}; : > {CHECKS_FILE}")
            self.counts["checks"] += int(counted)

    def _repeat(self, work: Callable[[str, int], None], deadline: float) -> None:
        while time.monotonic() < deadline:
            self._tasks.sleep(0)
            step = next(self._steps[work])
            work(self._hosts.names[step % len(self._hosts.names)], step)

    def _scrape(self, host: str, step: int) -> None:
        self._hosts.enter_network(self._networks[host])
        with contextlib.suppress(OSError):
            if step % ABANDONED_EVERY == 0:
                with socket.create_connection(("127.0.0.1", METRICS_PORT), 30) as connection:
                    connection.sendall(b"GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n")
                return
            direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            with direct.open(f"http://127.0.0.1:{METRICS_PORT}/metrics", timeout=30) as response:
                self.counts["scrapes"] += b"process_open_fds" in response.read()

    def _command(self, host: str, step: int) -> None:
        command = ("cluster status", "status", "sam", "maglev")[step % 4]
        self.counts["commands"] += self._hosts.attempt(host, f"carousel {command}").status == 0

    def _connect(self, host: str, _step: int) -> None:
        self.counts["client connections"] += int(self._hosts.run(host, CLIENTS))

    def _change(self, host: str, step: int) -> None:
        """Runs one after the other, because a ring change would fail a move."""
        self.counts["reloads"] += self._hosts.attempt(host, "corosync-cfgtool -R").status == 0
        self.counts["moves"] += self._hosts.attempt(host, f"carousel cluster move db {host}").status == 0
        before = self._ring(host)
        if step % EVICTION_EVERY == EVICTION_EVERY - 1:
            self._evict(host)
        else:
            self._hosts.attempt(host, f"corosync-cmapctl -s runtime.force_gather str {step}")
        everyone = len(self._hosts.names)
        self._tasks.until("a new ring has all nodes", lambda: self._is_new_ring(host, before, everyone), 0.2)
        self.counts["ring changes"] += 1

    def _evict(self, host: str) -> None:
        others = [other for other in self._hosts.names if other != host]
        with self._hosts.cut(path for other in others for path in ((host, other), (other, host))):
            self._tasks.until(f"{host} is evicted", lambda: self._is_new_ring(others[0], ("", 0), len(others)), 0.5)

    def _is_new_ring(self, host: str, before: tuple[str, int], size: int) -> bool:
        ring = self._ring(host)
        return ring != before and ring[1] == size

    def _ring(self, host: str) -> tuple[str, int]:
        """Returns the ring's id and its number of members."""
        output = self._hosts.attempt(host, "corosync-quorumtool -s").output
        found = re.search(r"Nodes: +(\d+).*Ring ID: +(\S+)", output, re.DOTALL)
        return (found[2], int(found[1])) if found else ("", 0)
